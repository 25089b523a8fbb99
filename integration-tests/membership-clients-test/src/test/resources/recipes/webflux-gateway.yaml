spring.cloud.gateway.server.webflux:
  httpclient:
    connect-timeout: 1000
    response-timeout: 5s
  default-filters:
    - Retry=2
  routes:
    - id: orders
      uri: lb://orders
      predicates:
        - Path=/orders/**
