// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.cassandra.CassandraHealthContributorAutoConfiguration;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.cassandra.CassandraAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

class HoldfastAutoConfigurationTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class,
                  HoldfastHealthAutoConfiguration.class,
                  HoldfastMetricsAutoConfiguration.class,
                  HoldfastTracingAutoConfiguration.class,
                  ApplicationAvailabilityAutoConfiguration.class,
                  CassandraAutoConfiguration.class,
                  CassandraHealthContributorAutoConfiguration.class))
          .withPropertyValues("holdfast.spring.store=memory");

  record Greeted(String name) {}

  /** Fails once. */
  static final class Greetings implements EventSubscription {
    private final AtomicBoolean failed = new AtomicBoolean();
    final Queue<Object> handled = new ConcurrentLinkedQueue<>();

    @Override
    public String name() {
      return "greetings";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      if (failed.compareAndSet(false, true)) {
        throw new IllegalStateException("not handled, on purpose");
      }
      handled.add(event.event().payload());
      return CompletableFuture.completedFuture(null);
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Guests {
    @Bean
    EventSerializer serializer() {
      return JsonEventSerializer.lossless().register(Greeted.class).build();
    }

    @Bean
    TestClock clock() {
      return TestClock.at(Instant.EPOCH);
    }

    @Bean
    Greetings greetings() {
      return new Greetings();
    }
  }

  @Test
  void storesAndHandlesEventsWithTheBeansOfTheApplication() {
    application
        .withUserConfiguration(Guests.class)
        .run(context -> {
          EventStore store = context.getBean(EventStore.class);
          for (String name : List.of("Ada", "Grace")) {
            var appended =
                store.append(AppendEventInput.of("Guest|17", NewEvent.of(new Greeted(name))));
            assertThat(appended.toCompletableFuture().join().event().timestamp()).isZero();
          }
          Greetings greetings = context.getBean(Greetings.class);
          await().until(() -> greetings.handled.size() == 2);
          assertThat(greetings.handled).containsExactly(new Greeted("Ada"), new Greeted("Grace"));
          assertThat(context.getBean(DurableSubscriptions.class).get("greetings").name())
              .isEqualTo("greetings");
        });
  }

  @Test
  void letsTheApplicationConfigureTheStore() {
    application
        .withUserConfiguration(Guests.class)
        .withBean(
            EventStoreCustomizer.class,
            () -> builder -> builder.idGenerator(() -> "an id of its own"))
        .run(context -> {
          var appended =
              context
                  .getBean(EventStore.class)
                  .append(AppendEventInput.of("Guest|17", new Greeted("Ada")));
          assertThat(appended.toCompletableFuture().join().event().id())
              .isEqualTo("an id of its own");
        });
  }

  @Test
  void refusesTwoSubscriptionsWithOneName() {
    application
        .withUserConfiguration(Guests.class)
        .withBean("more", Greetings.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("two beans are the subscription 'greetings'"));
  }

  private record Beginning(String name, FeedOffset from) implements EventSubscription {
    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return CompletableFuture.completedFuture(null);
    }
  }

  @Test
  void failsAtARefusedSubscriptionWhileAnotherOneIsPending() {
    EventStore findsNoEnd =
        new ForwardingEventStore(InMemoryEventStore.of()) {
          @Override
          public ForwardingEventStore withDelegate(EventStore view) {
            return this;
          }

          @Override
          public CompletionStage<FeedOffset> findOffset(FeedOffset from) {
            return from.equals(FeedOffset.now())
                ? new CompletableFuture<>()
                : super.findOffset(from);
          }
        };
    application
        .withBean(EventStore.class, () -> findsNoEnd)
        .withBean(
            "pending", EventSubscription.class, () -> new Beginning("pending", FeedOffset.now()))
        .withBean(
            "refused",
            EventSubscription.class,
            () -> new Beginning("refused", FeedOffset.parse("0123456789abcdef:2:1.2")))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("a subscription is not started")
                .hasStackTraceContaining("subscription 'refused'"));
  }

  @Configuration(proxyBeanMethods = false)
  static class Own {
    @Bean
    ActorSystem<Void> system() {
      return ActorSystem.create(Behaviors.empty(), "own");
    }

    @Bean
    EventStore store() {
      return InMemoryEventStore.of();
    }
  }

  @Test
  void leavesTheSystemAndTheStoreToTheApplication() {
    application
        .withUserConfiguration(Own.class)
        .run(context -> {
          assertThat(context).hasSingleBean(EventStore.class);
          assertThat(context.getBean(ActorSystem.class).name()).isEqualTo("own");
        });
  }

  /** A bean that keeps the application from starting. */
  static final class Broken {
    public Broken(ActorSystem<?> system) {
      throw new BrokenException(system);
    }
  }

  private static final class BrokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient ActorSystem<?> system;

    BrokenException(ActorSystem<?> system) {
      this.system = system;
    }
  }

  /** Otherwise its threads would keep the process alive. */
  @Test
  void endsTheActorSystemOfAnApplicationThatDoesNotStart() {
    application
        .withBean(Broken.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOfSatisfying(
                    BrokenException.class,
                    broken -> assertThat(broken.system.getWhenTerminated()).isCompleted()));
  }

  @Test
  void isBrokenWithoutItsActorSystem() {
    application.run(context -> {
      context.getBean(ActorSystem.class).terminate();
      ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
      await().until(() -> availability.getLivenessState() == LivenessState.BROKEN);
    });
  }

  @Test
  void saysThatStoresOfTestsNeedTheTestkit() {
    application
        .withClassLoader(new FilteredClassLoader("io.holdfast.testkit"))
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageStartingWith("holdfast.spring.store = memory")
                .hasMessageContaining("holdfast-testkit"));
  }

  @Test
  void hasOneHealthIndicatorThatNeedsNoOtherSession() {
    application.run(context ->
        assertThat(context.getBeansOfType(HealthContributor.class))
            .containsOnlyKeys("holdfastHealthIndicator")
            .allSatisfy((name, indicator) ->
                assertThat(((HealthIndicator) indicator).health().getStatus())
                    .isEqualTo(Status.UP)));
  }

  @Test
  void namesProblemsInItsHealth() {
    application.run(context -> {
      Measurements.get(context.getBean(ActorSystem.class))
          .report(Problem.SUBSCRIPTION_STUCK, "for 7 minutes");
      Health health = context.getBean(HealthIndicator.class).health();
      assertThat(health.getStatus()).isEqualTo(Status.UP);
      assertThat(health.getDetails())
          .containsEntry("problems", Map.of("subscription-stuck", "for 7 minutes"));
    });
  }

  @Test
  void measuresAndTracesIfTheApplicationDoes() {
    ApplicationContextRunner traced =
        application.withBean(OpenTelemetry.class, OpenTelemetry::noop);
    traced.run(context -> {
      assertThat(context).hasSingleBean(HoldfastMetrics.class);
      assertThat(context.getBean(EventStore.class)).isInstanceOf(TracingEventStore.class);
    });
    application.run(context ->
        assertThat(context.getBean(EventStore.class)).isNotInstanceOf(TracingEventStore.class));
  }

  @Test
  void needsNeitherActuatorNorItsLibraries() {
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                HoldfastAutoConfiguration.class,
                HoldfastHealthAutoConfiguration.class,
                HoldfastMetricsAutoConfiguration.class,
                HoldfastTracingAutoConfiguration.class))
        .withPropertyValues("holdfast.spring.store=memory")
        .withClassLoader(
            new FilteredClassLoader(
                "org.springframework.boot.actuate", "io.micrometer", "io.opentelemetry"))
        .run(context ->
            assertThat(context)
                .hasSingleBean(EventStore.class)
                .doesNotHaveBean(HoldfastMetrics.class)
                .doesNotHaveBean(StoreDecorator.class)
                .doesNotHaveBean(HealthContributor.class));
  }

  @Test
  void keepsTheStoreForTasksThatSpringWaitsFor() {
    CompletableFuture<Boolean> systemHadEnded = new CompletableFuture<>();
    application.run(context -> {
      ActorSystem<?> system = context.getBean(ActorSystem.class);
      ThreadPoolTaskExecutor tasks =
          new ThreadPoolTaskExecutor() {
            private static final long serialVersionUID = 1L;

            @Override
            public void shutdown() {
              systemHadEnded.complete(system.getWhenTerminated().toCompletableFuture().isDone());
              super.shutdown();
            }
          };
      tasks.setWaitForTasksToCompleteOnShutdown(true);
      tasks.setApplicationContext(context.getSourceApplicationContext());
      tasks.initialize();
      DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
      beans.registerSingleton("tasks", tasks);
      beans.registerDisposableBean("tasks", tasks);
      context
          .getSourceApplicationContext(ConfigurableApplicationContext.class)
          .addApplicationListener(tasks);
    });
    assertThat(systemHadEnded).isCompletedWithValue(false);
  }

  /** The handler needs the executor a second time, when the application is closing already. */
  @Test
  void stopsSubscriptionsBeforeTheExecutorsThatTheyUse() {
    ThreadPoolTaskExecutor tasks = new ThreadPoolTaskExecutor();
    tasks.setWaitForTasksToCompleteOnShutdown(true);
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> closing = new CompletableFuture<>();
    CompletableFuture<Void> handled = closing.thenRunAsync(() -> {}, tasks);
    EventSubscription slow =
        new EventSubscription() {
          @Override
          public String name() {
            return "slow";
          }

          @Override
          public CompletionStage<?> handle(FeedEvent event) {
            begun.complete(null);
            return handled;
          }
        };
    application
        .withBean(ThreadPoolTaskExecutor.class, () -> tasks)
        .withBean(EventSubscription.class, () -> slow)
        .run(context -> {
          context.getBean(EventStore.class).append(AppendEventInput.of("s", "Noted", Map.of()));
          await().until(begun::isDone);
          closing.completeOnTimeout(null, 500, TimeUnit.MILLISECONDS);
        });
    assertThat(handled).isCompletedWithValue(null);
  }
}
