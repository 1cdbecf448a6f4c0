// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.query.HoldfastReadJournal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.persistence.query.PersistenceQuery;

/** Starts nodes of Holdfast, as actor systems in this JVM. */
public final class HoldfastNode {
  private static final Duration START = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private HoldfastNode() {}

  public static Contact contact(EmbeddedCassandra cassandra) {
    return new Contact(
        cassandra.contactPoint().getAddress().getHostAddress(),
        cassandra.contactPoint().getPort(),
        cassandra.datacenter(),
        List.of(cassandra.pid()));
  }

  /**
   * Starts a node.
   *
   * @param keyspace nodes with the same keyspace belong to the same cluster
   * @param settings override the defaults
   */
  public static WriterSystem start(Contact cassandra, String keyspace, String settings) {
    WriterSystem node =
        WriterSystem.start(
            cassandra,
            keyspace,
            """
            holdfast.cassandra.keyspace = "%s"
            holdfast.cassandra.schema.replication { class = NetworkTopologyStrategy, %s = %s }
            pekko.persistence.journal.plugin = "holdfast.journal"
            """
                    .formatted(keyspace, cassandra.datacenter(), cassandra.replicas())
                + settings);
    awaitTables(node);
    return node;
  }

  /** The load retries no request. On several replicas, creating the tables may take minutes. */
  private static void awaitTables(WriterSystem node) {
    long began = System.nanoTime();
    while (true) {
      try {
        readJournal(node)
            .currentPersistenceIds()
            .take(1)
            .run(node.system())
            .toCompletableFuture()
            .join();
        return;
      } catch (CompletionException e) {
        if (System.nanoTime() - began > START.toNanos()) {
          throw e;
        }
        System.err.println("Waiting for the tables: " + e.getMessage());
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  /** Persistent actors on a new node. */
  public static ActorSubject actors(Contact cassandra, String keyspace, String settings) {
    WriterSystem node = start(cassandra, keyspace, settings);
    return new ActorSubject(node, readJournal(node));
  }

  public static HoldfastReadJournal readJournal(WriterSystem node) {
    return PersistenceQuery.get(node.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
  }
}
