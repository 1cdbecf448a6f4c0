// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.spring;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultProtocolVersion;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.testkit.CassandraExtension;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.cassandra.CassandraAutoConfiguration;
import org.springframework.boot.autoconfigure.cassandra.CassandraConnectionDetails;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.testcontainers.lifecycle.TestcontainersLifecycleApplicationContextInitializer;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.cassandra.CassandraContainer;

/** Whose session the event store of a Spring Boot application uses. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("tooling")
class SpringSessionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String CONTACT_POINT =
      "%s:%s"
          .formatted(CASSANDRA.contactPoint().getHostString(), CASSANDRA.contactPoint().getPort());

  private static final String KEYSPACE = CASSANDRA.newKeyspaceName();

  private final String streamId = "Order|" + UUID.randomUUID();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class, CassandraAutoConfiguration.class))
          .withPropertyValues(
              TestConfig.PATIENT.entrySet().stream()
                  .map(setting -> setting.getKey() + "=" + setting.getValue().unwrapped())
                  .toArray(String[]::new))
          .withPropertyValues(
              "holdfast.cassandra.keyspace=" + KEYSPACE,
              "spring.cassandra.local-datacenter=" + CASSANDRA.localDatacenter(),
              "spring.cassandra.request.timeout=60s",
              "spring.cassandra.connection.connect-timeout=60s",
              "spring.cassandra.connection.init-query-timeout=60s",
              "spring.cassandra.controlconnection.timeout=60s");

  /** What service connections give an application, instead of settings. */
  private static final class Details implements CassandraConnectionDetails {
    @Override
    public List<Node> getContactPoints() {
      InetSocketAddress address = CASSANDRA.contactPoint();
      return List.of(new Node(address.getHostString(), address.getPort()));
    }

    @Override
    public String getLocalDatacenter() {
      return CASSANDRA.localDatacenter();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Containers {
    @Bean
    @ServiceConnection
    CassandraContainer cassandra() {
      return new CassandraContainer("cassandra:5.0");
    }
  }

  static boolean isDockerAvailable() {
    return DockerClientFactory.instance().isDockerAvailable();
  }

  /** The session that the application shares, after an event was stored. */
  private Optional<CqlSession> shared(AssertableApplicationContext context) {
    EventStore store = context.getBean(EventStore.class);
    assertThat(get(store.append(AppendEventInput.of(streamId, "Placed", "book"))).currentVersion())
        .isEqualTo(1);
    return context
        .getBean(ActorSystem.class)
        .settings()
        .setup()
        .get(SessionSetup.class)
        .map(SessionSetup::session);
  }

  @Test
  void isThatOfSpringBoot(CapturedOutput output) {
    application
        .withPropertyValues("spring.cassandra.contact-points=" + CONTACT_POINT)
        .run(context -> {
          verifyThatOfSpringBoot(context);
          assertThat(context.getBean(CqlSession.class).getContext().getProtocolVersion())
              .isEqualTo(DefaultProtocolVersion.V5);
        });
    assertThat(output).doesNotContain("The application's session");
  }

  @Configuration(proxyBeanMethods = false)
  static class OwnSystem {
    @Bean
    ActorSystem<Void> actorSystem(ActorSystemSetup setup) {
      return ActorSystem.create(Behaviors.empty(), "holdfast", setup);
    }
  }

  /** The application's settings are those of production. */
  @Test
  void letsAnActorSystemOfTheApplicationWorkInTests() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
        .withUserConfiguration(OwnSystem.class)
        .withPropertyValues(
            "holdfast.spring.store=TEST_CASSANDRA",
            "pekko.cluster.seed-nodes=pekko://holdfast@127.0.0.1:17355",
            "pekko.cluster.min-nr-of-members=3",
            "datastax-java-driver.advanced.ssl-engine-factory.class=DefaultSslEngineFactory")
        .run(context -> {
          get(context.getBean(EventStore.class).ready());
          assertThat(context.getBean(CqlSession.class)).isSameAs(CASSANDRA.session());
        });
  }

  @Test
  void saysThatSettingsOfTheDriverHaveNoEffectOnIt(CapturedOutput output) {
    application
        .withPropertyValues(
            "spring.cassandra.contact-points=" + CONTACT_POINT,
            "datastax-java-driver.profiles.holdfast.basic.request.timeout=70 s")
        .run(this::verifyThatOfSpringBoot);
    assertThat(output)
        .contains("datastax-java-driver has no effect", "profiles.holdfast.basic.request.timeout");
  }

  private void verifyThatOfSpringBoot(AssertableApplicationContext context) {
    CqlSession session = shared(context).orElseThrow();
    assertThat(session).isSameAs(context.getBean(CqlSession.class));
    assertThat(
            session
                .execute(
                    "SELECT * FROM %s.events WHERE persistence_id = ? AND partition_nr = 0"
                        .formatted(KEYSPACE),
                    streamId)
                .all())
        .hasSize(1);
  }

  @Test
  void leadsWhereConnectionDetailsSay() {
    application
        .withBean(CassandraConnectionDetails.class, Details::new)
        .withPropertyValues("spring.cassandra.contact-points=127.0.0.1:1")
        .run(this::verifyThatOfSpringBoot);
  }

  @Test
  @EnabledIf("isDockerAvailable")
  void leadsToAContainerWithAServiceConnection() {
    application
        .withInitializer(new TestcontainersLifecycleApplicationContextInitializer())
        .withConfiguration(AutoConfigurations.of(ServiceConnectionAutoConfiguration.class))
        .withUserConfiguration(Containers.class)
        .withPropertyValues(
            "spring.cassandra.contact-points=127.0.0.1:1",
            "holdfast.cassandra.require-commitlog-sync=off")
        .run(this::verifyThatOfSpringBoot);
  }

  @Test
  void isItsOwnIfItsSettingsSayWhereCassandraIs() {
    application
        .withPropertyValues(
            "spring.cassandra.contact-points=127.0.0.1:1",
            "datastax-java-driver.basic.contact-points=" + CONTACT_POINT,
            "datastax-java-driver.basic.load-balancing-policy.local-datacenter="
                + CASSANDRA.localDatacenter())
        .run(context -> assertThat(shared(context)).isEmpty());
  }

  @Test
  void saysWhatToSetIfSpringBootCannotOpenIt() {
    application
        .withPropertyValues("spring.cassandra.contact-points=127.0.0.1:1")
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("127.0.0.1:1")
                .hasStackTraceContaining("Check spring.cassandra.contact-points"));
  }
}
