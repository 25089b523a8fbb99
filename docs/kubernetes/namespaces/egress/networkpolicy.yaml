# Members can reach the members in the listed namespaces
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: membership-namespaces-egress
spec:
  podSelector:
    matchLabels:
      membership-cluster: member
  policyTypes: [ "Egress" ]
  egress:
    - to:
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
        # HTTP calls between the services
        - port: 8080
          protocol: TCP
