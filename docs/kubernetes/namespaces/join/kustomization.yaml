# Makes a service in another namespace join the cluster of the namespace shop
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: app
      spec:
        template:
          spec:
            containers:
              - name: app
                env:
                  # Replaces the name of the pod's own namespace
                  - name: MEMBERSHIP_CLUSTERNAME
                    value: shop
                    valueFrom: null
                  # The second seed lets pods find each other while shop has no pods
                  - name: MEMBERSHIP_SEEDS
                    value: dns:///membership-headless.shop.svc.cluster.local:3301,dns:///membership-headless:3301
