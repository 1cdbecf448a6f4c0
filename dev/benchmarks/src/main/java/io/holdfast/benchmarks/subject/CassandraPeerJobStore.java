// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.CassandraKeyspace;
import io.holdfast.benchmarks.database.Database;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.cassandra.query.javadsl.CassandraReadJournal;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Source;

/** pekko-persistence-cassandra. Each case has its own tag, so that its reader needs no offset. */
final class CassandraPeerJobStore extends PeerJobStore {
  /** The lowest {@code eventual-consistency-delay} that the peer's manual does not discourage. */
  private static final int DELAY_MILLIS = 2_000;

  private final CassandraKeyspace keyspace;

  CassandraPeerJobStore(CassandraKeyspace keyspace) {
    super(
        PeerNode.start(
            keyspace.cassandra(),
            keyspace.name(),
            SETTINGS
                + """
                pekko.persistence.cassandra {
                  query.refresh-interval = %s ms
                  events-by-tag.eventual-consistency-delay = %s ms
                  # The default. A shorter interval would write more rows for scattered events.
                  events-by-tag.scanning-flush-interval = 30 s
                }
                """
                    .formatted(POLL_MILLIS, DELAY_MILLIS)));
    this.keyspace = keyspace;
  }

  @Override
  String tag(String name) {
    return name;
  }

  @Override
  public CassandraReadJournal queries() {
    return PeerNode.queries(system());
  }

  @Override
  public Source<Delivered, NotUsed> followFromNow(String name) {
    return delivered(
        queries().eventsByTag(name, queries().timeBasedUUIDFrom(System.currentTimeMillis())));
  }

  @Override
  public List<Source<Delivered, NotUsed>> follow(String name, int subscribers) {
    return List.of(delivered(queries().eventsByTag(name, Offset.noOffset())));
  }

  @Override
  public Source<Delivered, NotUsed> rebuild(String name) throws InterruptedException {
    CassandraReadJournal queries = queries();
    TimeUnit.MILLISECONDS.sleep(DELAY_MILLIS);
    return delivered(queries.currentEventsByTag(name, Offset.noOffset()));
  }

  @Override
  public Duration delay() {
    return Duration.ofMillis(DELAY_MILLIS + POLL_MILLIS);
  }

  @Override
  public Database database() {
    return keyspace;
  }
}
