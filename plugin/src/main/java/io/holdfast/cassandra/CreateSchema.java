// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cassandra;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.settings.Section;
import org.apache.pekko.actor.ActorSystem;

/**
 * Creates the missing parts of the schema, and ends. It is for a job that runs before a rollout,
 * with the nodes' configuration and a role that may create and alter tables. It does the same as a
 * start with {@code holdfast.cassandra.schema.create = on}, but joins no cluster. It is safe to
 * repeat while nodes run.
 */
public final class CreateSchema {
  private static final String ALONE =
      """
      pekko { actor.provider = local, extensions = [], library-extensions = [] }
      pekko.coordinated-shutdown.exit-jvm = off
      holdfast.kubernetes.enabled = off
      """;

  private CreateSchema() {}

  /**
   * Run as {@code java -cp … io.holdfast.cassandra.CreateSchema}. It throws if Cassandra cannot be
   * used, so that the exit code is 1.
   *
   * @param arguments none, or the path of the sections of a store other than {@code holdfast}
   */
  @SuppressWarnings("SystemOut") // its result
  public static void main(String[] arguments) {
    String store = arguments.length == 0 ? Section.DEFAULT_STORE : arguments[0];
    Config config = ConfigFactory.load();
    Section.ofStore(config, store);
    ActorSystem system =
        ActorSystem.create(
            "holdfast-schema",
            ConfigFactory.parseString(ALONE + store + ".cassandra.schema.create = on")
                .withFallback(config));
    try {
      CassandraStorage storage = CassandraStorage.of(system, store);
      storage.started().thenCompose(waited -> storage.connect()).toCompletableFuture().join();
      System.out.println("The keyspace " + storage.keyspace() + " has all tables.");
    } finally {
      system.terminate();
    }
  }
}
