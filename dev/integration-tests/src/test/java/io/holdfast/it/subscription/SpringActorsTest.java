// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.spring.DurableSubscriptions;
import io.holdfast.spring.EventSubscription;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A bean of the starter that handles the events of persistent actors. */
@Tag("slow")
class SpringActorsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  static class Carts implements EventSubscription {
    private final List<String> items = new CopyOnWriteArrayList<>();
    private final ActorSystem<?> system;

    Carts(ActorSystem<?> system) {
      this.system = system;
    }

    @Override
    public String name() {
      return "carts";
    }

    @Override
    public Optional<EventStore> eventSource() {
      return Optional.of(ActorEvents.of(system).store());
    }

    @Override
    public FeedFilter filter() {
      return FeedFilter.all().entityType("Cart");
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return CompletableFuture.completedFuture(items.add(event.event().payloadAs(String.class)));
    }
  }

  @Test
  void getsTheEventsOfItsSource() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
        .withPropertyValues(
            TestConfig.PATIENT.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue().unwrapped())
                .toArray(String[]::new))
        .withPropertyValues(
            "pekko.persistence.journal.plugin=holdfast.journal",
            "holdfast.cassandra.keyspace=" + KEYSPACES.empty(),
            "datastax-java-driver.basic.contact-points[0]=%s:%s"
                .formatted(
                    CASSANDRA.contactPoint().getHostString(), CASSANDRA.contactPoint().getPort()),
            "datastax-java-driver.basic.load-balancing-policy.local-datacenter="
                + CASSANDRA.localDatacenter())
        .withBean(Carts.class)
        .run(context -> {
          long last = Cart.store(context.getBean(ActorSystem.class), "Cart|1", "a", "b");
          DurableSubscriptions subscriptions = context.getBean(DurableSubscriptions.class);
          get(subscriptions.get("carts").awaitHandled("Cart|1", last, Patience.LIMIT));
          assertThat(context.getBean(Carts.class).items).containsExactly("a", "b");
        });
  }
}
