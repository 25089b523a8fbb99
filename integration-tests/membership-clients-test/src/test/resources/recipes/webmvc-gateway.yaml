spring.http.clients:
  connect-timeout: 1s
  read-timeout: 5s
spring.cloud.gateway.server.webmvc:
  use-framework-retry-filter: true
  routes:
    - id: orders-get
      uri: lb://orders
      predicates:
        - Path=/orders/**
        - Method=GET
      filters:
        - name: Retry
          args:
            retries: 2
            exceptions: org.springframework.web.client.ResourceAccessException
            series: ""
    - id: orders
      uri: lb://orders
      predicates:
        - Path=/orders/**
