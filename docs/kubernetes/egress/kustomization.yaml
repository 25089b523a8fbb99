# Optional, once per namespace: restricts the outgoing traffic of all members
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - networkpolicy.yaml
