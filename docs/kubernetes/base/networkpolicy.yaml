# Any source can reach the HTTP port. Without this rule, the cluster's policy would block it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchLabels:
      app: app
  policyTypes: [ "Ingress" ]
  ingress:
    - ports:
        - port: 8080
          protocol: TCP
