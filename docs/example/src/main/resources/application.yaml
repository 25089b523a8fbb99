membership:
  seeds: localhost:3301, localhost:3302
  # The next two settings are only for a cluster on one machine
  address: 127.0.0.1
  advertise:
    host: localhost
  dashboard:
    enabled: true
  exclusive:
    initialize-schema: always
server:
  address: localhost
spring:
  datasource:
    url: jdbc:h2:tcp://localhost:9092/mem:shop;DB_CLOSE_DELAY=-1
    username: sa
  sql:
    init:
      mode: always
management:
  endpoints:
    web:
      exposure:
        include: health, membership, membershiphistory, membershipexclusive
  endpoint:
    health:
      show-details: always
    membership:
      show-values: always
---
spring.config.activate.on-profile: orders
spring.application.name: orders
server.port: 8080
membership.port: 3301
---
spring.config.activate.on-profile: inventory
spring.application.name: inventory
server.port: 8081
membership.port: 3302
