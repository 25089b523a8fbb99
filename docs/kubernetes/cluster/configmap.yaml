apiVersion: v1
kind: ConfigMap
metadata:
  name: membership
data:
  application.yaml: |
    membership:
      # All pod addresses behind the headless Service
      seeds: dns:///membership-headless:3301
      advertise:
        host: ${POD_IP}
      readiness:
        # This pod and one more, of any service. A pod that finds no other member stays unready.
        minimum-members: 2
      # Overlay networks use part of each packet
      max-packet-size: 1400B
    management:
      endpoint:
        health:
          group:
            readiness:
              include: readinessState, membership
      endpoints:
        web:
          exposure:
            include: health, membership, membershiphistory, prometheus
