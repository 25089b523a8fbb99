# Two services in one cluster. Both run the sample's image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../cluster
  - inventory
  - orders
patches:
  # Only for the sample: runs one member per pod, without the demonstration members
  - target:
      kind: Deployment
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args
        value: [ "--demo.members=0" ]
  - target:
      kind: Deployment
      name: inventory
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --spring.profiles.active=inventory
