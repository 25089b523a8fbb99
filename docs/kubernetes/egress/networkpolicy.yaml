# Members can reach only each other and DNS. Add every other destination, such as a database.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: membership-egress
spec:
  podSelector:
    matchLabels:
      membership-cluster: member
  policyTypes: [ "Egress" ]
  egress:
    - to:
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
        # HTTP calls between the services
        - port: 8080
          protocol: TCP
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
