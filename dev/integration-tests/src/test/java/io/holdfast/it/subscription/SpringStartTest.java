// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.spring.DurableSubscriptions;
import io.holdfast.spring.EventSubscription;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.HoldfastWorkflowsAutoConfiguration;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Until a subscription has started, the nodes of an earlier build skip the events that only its new
 * filter selects. So the application must take no request before that.
 */
@Tag("slow")
@Tag("tooling")
class SpringStartTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Paid() {}

  static class Mails implements EventSubscription {
    @Override
    public String name() {
      return "mails";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return CompletableFuture.completedFuture(event);
    }
  }

  private final LoggedWarnings warnings = new LoggedWarnings();
  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class, HoldfastWorkflowsAutoConfiguration.class))
          .withPropertyValues(
              TestConfig.PATIENT.entrySet().stream()
                  .map(setting -> setting.getKey() + "=" + setting.getValue().unwrapped())
                  .toArray(String[]::new))
          .withPropertyValues(
              "holdfast.cassandra.keyspace=" + KEYSPACES.empty(),
              "datastax-java-driver.basic.contact-points[0]=127.0.0.1:" + gate.address().getPort(),
              "datastax-java-driver.basic.load-balancing-policy.local-datacenter="
                  + CASSANDRA.localDatacenter());

  @AfterEach
  void closeGate() {
    gate.close();
    warnings.close();
  }

  private static boolean registers(CqlGate.Request request) {
    return request.cql().startsWith("INSERT") && request.cql().contains(".subscriptions ");
  }

  private void refuseStartsUntilWarning(String text) {
    gate.refuse(request -> registers(request) && warnings.containing(text).isEmpty());
  }

  @Test
  void waitsForASubscriptionHoweverLongItTakes() {
    refuseStartsUntilWarning("[mails]");
    application
        .withBean(Mails.class)
        .run(context ->
            assertThat(context.getBean(DurableSubscriptions.class).get("mails").started())
                .isCompleted());
  }

  @Test
  void waitsForAManager() {
    refuseStartsUntilWarning("'Paying.process' cannot be started yet");
    application
        .withBean(
            EventSerializer.class, () -> JsonEventSerializer.of(Paid.class, WorkflowEvent.class))
        .withBean(
            ProcessManager.class,
            () ->
                ProcessManager.named("Paying")
                    .from(FeedOffset.beginning())
                    .on("Order", Paid.class, (step, paid) -> step))
        .run(context ->
            assertThat(context.getBean(Workflows.class).subscription("Paying").started())
                .isCompleted());
  }

  @Test
  void theEndOfTheJvmEndsTheWait() {
    CompletableFuture<ActorSystem<?>> system = new CompletableFuture<>();
    gate.refuse(SpringStartTest::registers);
    gate.watch(request -> {
      if (registers(request)) {
        CoordinatedShutdown.get(get(system)).run(CoordinatedShutdown.jvmExitReason());
      }
    });
    application
        .withBean(Mails.class)
        .withInitializer(context ->
            context
                .getBeanFactory()
                .addBeanPostProcessor(
                    new BeanPostProcessor() {
                      @Override
                      public Object postProcessAfterInitialization(Object bean, String name) {
                        if (bean instanceof ActorSystem<?> started) {
                          system.complete(started);
                        }
                        return bean;
                      }
                    }))
        .run(context ->
            assertThat(context).getFailure().rootCause().hasMessageContaining("shuts down"));
  }
}
