# One storefront and two inventory instances, with a shared database. See docs/sample.md.
name: shop

x-instance: &instance
  build: .
  depends_on:
    database:
      condition: service_healthy

x-environment: &environment
  MEMBERSHIP_SEEDS: storefront:3301,inventory-1:3301,inventory-2:3301
  MEMBERSHIP_EXCLUSIVE_INITIALIZESCHEMA: always
  SPRING_DATASOURCE_URL: jdbc:postgresql://database/shop?socketTimeout=60
  SPRING_DATASOURCE_USERNAME: shop
  SPRING_DATASOURCE_PASSWORD: shop

services:
  storefront:
    <<: *instance
    environment:
      <<: *environment
      MEMBERSHIP_ADVERTISE_HOST: storefront
      DEMO_WATCHLOCKS: "true"
    ports:
      # The cluster's traffic is not encrypted here, so port 3301 is not published.
      - 127.0.0.1:8080:8080

  inventory-1:
    <<: *instance
    environment:
      <<: *environment
      MEMBERSHIP_ADVERTISE_HOST: inventory-1
      SPRING_PROFILES_ACTIVE: inventory

  inventory-2:
    <<: *instance
    environment:
      <<: *environment
      MEMBERSHIP_ADVERTISE_HOST: inventory-2
      SPRING_PROFILES_ACTIVE: inventory

  database:
    image: postgres:15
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
