# Build the jar first: mvn -q -pl sample-app -am -DskipTests package
FROM eclipse-temurin:25-jre
COPY target/sample-app.jar /app/sample-app.jar
USER 10001:10001
# A container runs one instance.
ENV DEMO_MEMBERS=0
# Members use UDP and TCP on the same port.
EXPOSE 8080 3301/udp 3301/tcp
# Java runs as process 1, so it receives SIGTERM and leaves the cluster gracefully.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=75", "-jar", "/app/sample-app.jar"]
