# Only members can reach the ports of the cluster protocol
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: membership
spec:
  podSelector:
    matchLabels:
      membership-cluster: member
  policyTypes: [ "Ingress" ]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              membership-cluster: member
      ports:
        - port: 3301
          protocol: UDP
        # The fallback where UDP is blocked
        - port: 3301
          protocol: TCP
        # Lifelines use the ephemeral ports of Linux
        - port: 32768
          endPort: 60999
          protocol: TCP
