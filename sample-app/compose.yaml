# One storefront and a scalable inventory service, with a shared database. See docs/docker.md.
name: shop

x-instance: &instance
  build: .
  # Compose's default of 10 s would kill an instance that is still finishing its requests and jobs.
  stop_grace_period: 60s
  depends_on:
    database:
      condition: service_healthy

x-environment: &environment
  # A service's name resolves to the addresses of all its containers.
  MEMBERSHIP_SEEDS: dns:///storefront:3301,dns:///inventory:3301
  # Clears the sample's "localhost", so that each container advertises its own IP address.
  MEMBERSHIP_ADVERTISE_HOST: ""
  MEMBERSHIP_ENCRYPTION_KEY: ${CLUSTER_KEY:?create a key as docs/security.md describes}
  MEMBERSHIP_EXCLUSIVE_INITIALIZESCHEMA: always
  # The limit for idle transactions frees a lost holder's row locks before the socket timeout ends the repeated run.
  SPRING_DATASOURCE_URL: jdbc:postgresql://database/shop?socketTimeout=60&options=-c%20idle_in_transaction_session_timeout=30s
  SPRING_DATASOURCE_USERNAME: shop
  SPRING_DATASOURCE_PASSWORD: shop

services:
  storefront:
    <<: *instance
    environment:
      <<: *environment
      DEMO_WATCHLOCKS: "true"
    ports:
      # Members reach each other on the Compose network, so port 3301 is not published.
      - 127.0.0.1:8080:8080

  inventory:
    <<: *instance
    deploy:
      replicas: 2
    environment:
      <<: *environment
      SPRING_PROFILES_ACTIVE: inventory

  database:
    image: postgres:18
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: shop
    volumes:
      - ./src/main/resources/schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      # Checks over TCP, which the server offers only after it has run the schema script.
      test: [ "CMD", "pg_isready", "--host=127.0.0.1", "--username=shop" ]
      interval: 2s
      retries: 30
