// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import com.typesafe.config.ConfigUtil;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.database.PostgresSchema;
import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.jdbc.query.javadsl.JdbcReadJournal;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** pekko-persistence-jdbc. All cases have the same tag, so that PostgreSQL's statistics know it. */
public final class JdbcPeerJobStore extends PeerJobStore {
  public static final String TAG = "all";

  private final PostgresSchema schema;

  /**
   * @param schema is closed with this store
   */
  JdbcPeerJobStore(Contact cassandra, String url, PostgresSchema schema, Sync sync) {
    super(
        WriterSystem.start(
            cassandra,
            "peer",
            SETTINGS
                + String.format(
                    Locale.ROOT,
                    """
                    pekko.persistence.journal.plugin = "jdbc-journal"
                    pekko-persistence-jdbc.shared-databases.slick {
                      profile = "slick.jdbc.PostgresProfile$"
                      db.driver = "org.postgresql.Driver"
                      db.url = %1$s
                      db.connectionInitSql = "SET search_path = %2$s; SET synchronous_commit = %3$s"
                    }
                    jdbc-journal.use-shared-db = slick
                    jdbc-read-journal {
                      use-shared-db = slick
                      refresh-interval = %4$d ms
                      # The page size of the Cassandra driver.
                      max-buffer-size = "5000"
                      # A gap in the offsets is awaited for 10 s, as by default.
                      journal-sequence-retrieval { query-delay = %4$d ms, max-tries = 100 }
                    }
                    """,
                    ConfigUtil.quoteString(url),
                    schema.name(),
                    sync == Sync.DURABLE ? "on" : "off",
                    POLL_MILLIS)));
    this.schema = schema;
  }

  @Override
  String tag(String name) {
    return TAG;
  }

  @Override
  public List<Source<Delivered, NotUsed>> follow(String name, int subscribers) throws Exception {
    return List.of(delivered(queries().eventsByTag(TAG, Offset.sequence(awaitLastOffset()))));
  }

  @Override
  public Source<Delivered, NotUsed> rebuild(String name) throws Exception {
    awaitLastOffset();
    return delivered(queries().currentEventsByTag(TAG, Offset.noOffset()));
  }

  /** The read journal delivers no event before it has searched all earlier offsets for gaps. */
  private long awaitLastOffset() throws Exception {
    long last = schema.lastOffset();
    queries()
        .eventsByTag(TAG, Offset.sequence(last - 1))
        .runWith(Sink.head(), system())
        .toCompletableFuture()
        .get(1, TimeUnit.MINUTES);
    return last;
  }

  @Override
  public JdbcReadJournal queries() {
    return PersistenceQuery.get(system())
        .getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
  }

  /** One poll for gaps, and one for events. */
  @Override
  public Duration delay() {
    return Duration.ofMillis(2L * POLL_MILLIS);
  }

  @Override
  public PostgresSchema database() {
    return schema;
  }

  @Override
  public void close() {
    try (schema) {
      super.close();
    }
  }
}
