# Upgrades the service "orders" of the earlier, single-service manifests. It keeps their cluster name and key, so that
# old and new pods form one cluster during the rolling update.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../cluster
  - ../example/orders
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: orders
      spec:
        template:
          spec:
            containers:
              - name: app
                args: [ "--demo.members=0" ]
                env:
                  - name: MEMBERSHIP_CLUSTERNAME
                    value: orders
                    valueFrom: null
                  - name: MEMBERSHIP_ENCRYPTION_KEY
                    valueFrom:
                      secretKeyRef:
                        name: mesh-key
