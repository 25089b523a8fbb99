# Only members reach the ports of the mesh; everybody may call by HTTP
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orders
spec:
  podSelector:
    matchLabels:
      app: orders
  policyTypes: [ "Ingress" ]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: orders
      ports:
        - port: 3301
          protocol: UDP
        # Where UDP does not pass
        - port: 3301
          protocol: TCP
        # Lifelines: Linux' ephemeral ports
        - port: 32768
          endPort: 60999
          protocol: TCP
    - ports:
        - port: 8080
          protocol: TCP
