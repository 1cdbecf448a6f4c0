// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.monitoring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.FreePort;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.cassandra.CassandraAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * A node of a Spring service whose only settings for metrics are those of the manual.
 *
 * @param instance its address, which is also its name in Prometheus
 */
record MonitoredNode(ConfigurableApplicationContext context, String instance)
    implements AutoCloseable {
  static final Page MANUAL = Page.ofDocs("operations/monitoring.md");

  record Noted(String text) {}

  record Due() {}

  @EnableAutoConfiguration(
      exclude = {CassandraAutoConfiguration.class, DataSourceAutoConfiguration.class})
  static class Service {
    @Bean
    EventSerializer serializer() {
      return JsonEventSerializer.of(Noted.class, Due.class, WorkflowEvent.class);
    }

    /** Each of its deadlines fails. */
    @Bean
    ProcessManager<?, ?> reminders() {
      return ProcessManager.named("Reminders")
          .onDeadline(
              Due.class,
              (step, due) -> {
                throw defect();
              })
          .on("Invoice", Noted.class, (step, noted) -> step.schedule(Duration.ZERO, new Due()));
    }

    /** A payment holds back all its deadlines. */
    @Bean
    ProcessManager<?, ?> expiry() {
      return ProcessManager.named("Expiry")
          .onDeadline(Due.class, (step, due) -> step)
          .on("Booking", Noted.class, (step, noted) -> step.schedule(Duration.ZERO, new Due()))
          .on(
              "Payment",
              Noted.class,
              noted -> {
                throw defect();
              },
              (step, noted) -> step);
    }

    private static RuntimeException defect() {
      return new IllegalStateException("a defect of the service");
    }
  }

  static MonitoredNode start(CassandraExtension cassandra, String keyspace, int seed, int own) {
    int port = FreePort.on("127.0.0.1");
    SpringApplicationBuilder application =
        new SpringApplicationBuilder(Service.class)
            .registerShutdownHook(false)
            .properties(MANUAL.blocks("properties").get(0).code().lines().toArray(String[]::new))
            .properties(
                "server.address=127.0.0.1",
                "server.port=" + port,
                "holdfast.cassandra.keyspace=" + keyspace,
                "holdfast.subscription.max-attempts=2",
                "pekko.cluster.jmx.enabled=off",
                "pekko.cluster.seed-nodes=pekko://holdfast@127.0.0.1:" + seed,
                "pekko.remote.artery.canonical.hostname=127.0.0.1",
                "pekko.remote.artery.canonical.port=" + own,
                "datastax-java-driver.basic.contact-points=127.0.0.1:"
                    + cassandra.contactPoint().getPort(),
                "datastax-java-driver.basic.load-balancing-policy.local-datacenter="
                    + cassandra.localDatacenter());
    TestConfig.PATIENT
        .entrySet()
        .forEach(it -> application.properties(it.getKey() + "=" + it.getValue().unwrapped()));
    // Spring Boot would replace the log settings of this JVM.
    System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    try {
      return new MonitoredNode(application.run(), "127.0.0.1:" + port);
    } finally {
      System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }
  }

  EventStore store() {
    return context.getBean(EventStore.class);
  }

  TypedStreams<Noted> streams(String entityType) {
    return store().streams(entityType, Noted.class);
  }

  Measurements measurements() {
    return Measurements.get(context.getBean(ActorSystem.class));
  }

  MeterRegistry registry() {
    return context.getBean(MeterRegistry.class);
  }

  @Override
  public void close() {
    context.close();
  }
}
