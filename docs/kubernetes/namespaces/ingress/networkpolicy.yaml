# The members in the listed namespaces can reach the ports of the cluster protocol
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: membership-namespaces
spec:
  podSelector:
    matchLabels:
      membership-cluster: member
  policyTypes: [ "Ingress" ]
  ingress:
    - from:
        # Both selectors are in one entry, so a pod must match both
        - namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values: [ "shop", "billing" ]
          podSelector:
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
