# The resources of one service. An overlay replaces the name "app", the label "app" and the image "app".
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - deployment.yaml
  - networkpolicy.yaml
  - poddisruptionbudget.yaml
  - service.yaml
