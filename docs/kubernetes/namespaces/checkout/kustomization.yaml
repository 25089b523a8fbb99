apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../join
labels:
  - pairs:
      app: checkout
    includeSelectors: true
images:
  - name: app
    newName: sample-app
    newTag: 0.1.0-SNAPSHOT
patches:
  - target:
      name: app
    patch: |
      - op: replace
        path: /metadata/name
        value: checkout
