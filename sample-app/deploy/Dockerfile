# SPDX-License-Identifier: Apache-2.0
# The sample application's node. docker build -f sample-app/deploy/Dockerfile -t holdfast-sample-app:0.1.0-SNAPSHOT .
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /build
COPY . .
RUN mvn -B -ntp -pl sample-app -am package -Dmaven.test.skip=true -Dspotless.check.skip
# Apart: what changes with each build, and what does not. A node in a container starts no Cassandra of its own.
RUN mkdir -p /image/lib /image/app \
  && rm sample-app/target/lib/holdfast-cassandra-distribution-*.jar \
  && mv sample-app/target/lib/holdfast-*.jar sample-app/target/holdfast-sample-app-*.jar /image/app/ \
  && mv sample-app/target/lib/*.jar /image/lib/

FROM eclipse-temurin:25-jre
COPY --from=build /image/lib /opt/holdfast/lib
COPY --from=build /image/app /opt/holdfast/app
# A number, so that Kubernetes can see that it is not root's.
USER 10001:10001
WORKDIR /tmp
ENV HOLDFAST_LOG=console
EXPOSE 8080 17355 7626
# No shell between: SIGTERM reaches Java, which leaves the cluster in good order.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=65", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError", \
  "-cp", "/opt/holdfast/app/*:/opt/holdfast/lib/*", "io.holdfast.sample.DemoMain", "node"]
