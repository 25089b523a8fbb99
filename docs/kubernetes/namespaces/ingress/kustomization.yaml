# For one cluster across namespaces. Apply it in each of them, in addition to the directory "cluster".
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - networkpolicy.yaml
