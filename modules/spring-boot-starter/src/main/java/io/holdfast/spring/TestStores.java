// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.util.ClassUtils;

/** The stores of tests. No other class needs the test kit. */
final class TestStores {
  private TestStores() {}

  /**
   * @throws IllegalStateException if a store of tests is chosen, and the test kit is missing
   */
  static void check(StoreType store, ClassLoader loader) {
    if (store != StoreType.CASSANDRA
        && !ClassUtils.isPresent("io.holdfast.testkit.InMemoryEventStore", loader)) {
      throw new IllegalStateException(
          "holdfast.spring.store = %s: is for tests, and needs io.holdfast:holdfast-testkit on the class path"
              .formatted(store.name().toLowerCase(Locale.ROOT).replace('_', '-')));
    }
  }

  static EventStoreBuilder inMemory(ActorSystem<?> system) {
    return InMemoryEventStore.builder(system);
  }

  /** A new keyspace in the Cassandra of this JVM's tests. The first call starts that Cassandra. */
  static Config cassandra() {
    CassandraExtension shared = CassandraExtension.shared();
    return ConfigFactory.parseMap(
            Map.of("holdfast.cassandra.keyspace", shared.newKeyspaceName()), "the test's keyspace")
        .withFallback(shared.config());
  }

  /** For the application's own tables there. */
  static CqlSession session() {
    return CassandraExtension.shared().session();
  }

  static void keepCassandraUntil(CompletionStage<?> end) {
    CassandraExtension.shared().keepUntil(end);
  }
}
