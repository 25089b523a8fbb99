# The seed: a DNS name with the addresses of all members, whichever service they belong to
apiVersion: v1
kind: Service
metadata:
  name: membership-headless
spec:
  clusterIP: None
  # Pods must find each other before they are ready
  publishNotReadyAddresses: true
  selector:
    membership-cluster: member
  # Keep both ports: "kubectl apply" cannot add a second protocol for the same number later
  ports:
    - name: membership
      port: 3301
      protocol: UDP
    - name: membership-tcp
      port: 3301
      protocol: TCP
