# For one cluster across namespaces. Apply it only in the namespaces that have the policy membership-egress.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - networkpolicy.yaml
