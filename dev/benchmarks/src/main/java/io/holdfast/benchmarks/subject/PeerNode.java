// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.Contact;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.cassandra.query.javadsl.CassandraReadJournal;
import org.apache.pekko.persistence.query.PersistenceQuery;

/**
 * The peer: pekko-persistence-cassandra with its default configuration.
 *
 * <p>Only this is set: the address of Cassandra, timeouts, the creation of the tables, how soon it
 * writes its progress for tags, and the time of the first event, as the peer's manual asks. Without
 * the time of the first event, a query from the beginning first looks for events in each hour since
 * 2015.
 */
public final class PeerNode {
  /**
   * The pause after which the peer writes a row for each actor that has persisted events. Each
   * measurement waits for these rows, and the default of 30 s would make that slow.
   */
  public static final int SCANNING_FLUSH_SECONDS = 5;

  private static final DateTimeFormatter BUCKET =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HH:mm", Locale.ROOT);

  private PeerNode() {}

  /** Persistent actors on a new node. */
  public static ActorSubject actors(Contact cassandra, String keyspace) {
    WriterSystem node = start(cassandra, keyspace, "");
    return new ActorSubject(node, queries(node.system()));
  }

  static CassandraReadJournal queries(ActorSystem<?> system) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(CassandraReadJournal.class, CassandraReadJournal.Identifier());
  }

  /**
   * Starts an actor system with the peer's journal.
   *
   * @param settings override the defaults
   */
  public static WriterSystem start(Contact cassandra, String keyspace, String settings) {
    return WriterSystem.start(
        cassandra,
        "peer",
        String.format(
                Locale.ROOT,
                """
                pekko.persistence.journal.plugin = "pekko.persistence.cassandra.journal"
                # The driver's default of 2 s is too short for a Cassandra that has just started.
                datastax-java-driver.basic.request.timeout = 30 s
                pekko.persistence.cassandra {
                  journal {
                    keyspace = "%1$s"
                    replication-factor = %3$d
                    keyspace-autocreate = true
                    tables-autocreate = true
                    # The first requests wait until the tables are created. Nothing here retries them.
                    circuit-breaker.call-timeout = 60 s
                    recovery-event-timeout = 60 s
                  }
                  snapshot {
                    keyspace = "%1$s"
                    replication-factor = %3$d
                    keyspace-autocreate = true
                    tables-autocreate = true
                    circuit-breaker.call-timeout = 60 s
                  }
                  events-by-tag.scanning-flush-interval = %4$d s
                  events-by-tag.first-time-bucket = "%2$s"
                }
                """,
                keyspace,
                BUCKET.format(ZonedDateTime.now(ZoneOffset.UTC)),
                cassandra.replicas(),
                SCANNING_FLUSH_SECONDS)
            + settings);
  }
}
