spring:
  application:
    name: sample-app

membership:
  # Works on one machine. Otherwise, use the name or address at which other members reach this node.
  advertise:
    host: localhost
  payload:
    name: ${spring.application.name}
    zone: west
  # Serves the dashboard at /membership. Protect that path in production.
  dashboard:
    enabled: true

management:
  endpoints:
    web:
      exposure:
        include: health,info,membership,membershiphistory,prometheus
  endpoint:
    health:
      show-details: always
    membership:
      show-values: always

logging:
  level:
    # Otherwise all five nodes in this process would log each change. MembershipLog logs it once.
    io.membership.swim: warn
