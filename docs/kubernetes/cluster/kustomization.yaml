# The resources that all services of a cluster share. Apply them once per namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - configmap.yaml
  - networkpolicy.yaml
  - service.yaml
