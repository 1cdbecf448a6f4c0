# SPDX-License-Identifier: Apache-2.0
# Run `mvn package` first. In production, pin the base image by its digest, and rebuild for its fixes.
FROM eclipse-temurin:25-jre
COPY target/*.jar /app/service.jar
# A number, so that Kubernetes can see that it is not root's.
USER 10001:10001
WORKDIR /tmp
EXPOSE 8080 17355 7626
# Without a shell, so that SIGTERM reaches Java.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=65", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError", "-jar", "/app/service.jar"]
