// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import com.typesafe.config.ConfigFactory;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.database.RequestCount;
import io.holdfast.benchmarks.scale.ScaleCase.Counts;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.Feed;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.Persistence;

/**
 * The cases of {@link ScaleCommand} with writers that have crashed or ended. CQL makes the long
 * lists, with one marker in each log.
 */
final class FormerWriters implements AutoCloseable {

  private static final String JOURNAL = "holdfast.journal";
  private static final int IDLE_SECONDS = 10;
  private static final int IN_FLIGHT = 200;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** The costs of a node that starts, subscribes from now on, and writes one event. */
  private record Costs(int untilEvent, double idle, int offset) {}

  private final Contact cassandra;
  private final String keyspace;
  private final CqlSession session;

  private FormerWriters(Contact cassandra, String keyspace) {
    this.cassandra = cassandra;
    this.keyspace = keyspace;
    this.session = cassandra.connect();
  }

  static void crashed(Contact cassandra, Counts counts) throws Exception {
    String name = "2,000 crashed writers: ";
    try (FormerWriters store = new FormerWriters(cassandra, "crashed")) {
      Costs without = store.costs();
      store.add(2_000, false);
      counts.note(
          name + "requests to sweep and close them",
          store.runUntil(() -> open(store.session, store.keyspace) == 0));
      compare(counts, name, store.costs(), without);
    }
  }

  static void ended(Contact cassandra, Counts counts) throws Exception {
    String name = "33,000 ended writers: ";
    try (FormerWriters store = new FormerWriters(cassandra, "ended")) {
      Costs without = store.costs();
      store.add(33_000, true);
      store.runUntil(store::hasSummary);
      compare(counts, name, store.costs(), without);
      try (WriterSystem node = store.start()) {
        RequestCount.take();
        get(
            HoldfastNode.readJournal(node)
                .currentAllEvents(FeedFilter.all(), FeedOffset.beginning())
                .run(node.system()));
        counts.atMost(
            name + "requests of a rebuild for each of them", RequestCount.take() / 33_000.0, 1.1);
      }
    }
  }

  static void sweep(Contact cassandra, Counts counts) throws Exception {
    try (FormerWriters store = new FormerWriters(cassandra, "sweep")) {
      try (WriterSystem node = store.start()) {
        forEach(20_000, i -> write(node, "stream-" + i));
      }
      store.session.execute(
          "DELETE log_end, retired_at FROM sweep.writers WHERE bucket = 0 AND number = 1");
      String parts =
          "SELECT position FROM sweep.commit_log WHERE position < -10001 ALLOW FILTERING";
      counts.atMost(
          "a crashed writer of 20,000 streams: requests of the first sweep",
          store.runUntil(() -> store.session.execute(parts).all().size() >= 16),
          8_000);
    }
  }

  /** The margins allow for background requests that fall into one window and not into the other. */
  private static void compare(Counts counts, String name, Costs with, Costs without) {
    counts.atMost(
        name + "requests from a start to the first event",
        with.untilEvent(),
        without.untilEvent() + 15);
    counts.note("  in a new store", without.untilEvent());
    counts.atMost(
        name + "requests/s with an idle subscription", with.idle(), without.idle() * 1.1 + 1);
    counts.note("  in a new store", without.idle());
    counts.atMost(name + "characters of an offset", with.offset(), 500);
  }

  /** The number of writers whose logs have no end. */
  static int open(CqlSession session, String keyspace) {
    return (int)
        session
            .execute("SELECT writer_id, log_end FROM %s.writers".formatted(keyspace))
            .all()
            .stream()
            .filter(row -> !row.isNull(0) && row.isNull(1))
            .count();
  }

  private boolean hasSummary() {
    return session
            .execute(
                "SELECT summary FROM %s.writers WHERE bucket = 0 AND number = 0"
                    .formatted(keyspace))
            .one()
        != null;
  }

  private WriterSystem start() {
    WriterSystem node = HoldfastNode.start(cassandra, keyspace, RequestCount.SETTING);
    Persistence.get(node.system()).journalFor(JOURNAL, ConfigFactory.empty());
    return node;
  }

  /** Runs an idle node, and returns its requests. */
  private int runUntil(BooleanSupplier isDone) throws InterruptedException {
    WriterSystem node = start();
    try (node) {
      RequestCount.take();
      for (int second = 0; !isDone.getAsBoolean(); second++) {
        if (second > LIMIT.toSeconds()) {
          throw new IllegalStateException(
              "the node's work in '%s' has not ended after %s".formatted(keyspace, LIMIT));
        }
        TimeUnit.SECONDS.sleep(1);
      }
      return RequestCount.take();
    }
  }

  private Costs costs() throws Exception {
    RequestCount.take();
    try (WriterSystem node = start()) {
      FeedOffset now = get(Feed.get(node.system(), "holdfast").find(FeedOffset.now()));
      get(write(node, UUID.randomUUID().toString()));
      CompletableFuture<String> offset = new CompletableFuture<>();
      HoldfastNode.readJournal(node)
          .allEvents(FeedFilter.all(), now)
          .runForeach(event -> offset.complete(event.offset().toString()), node.system());
      int characters = get(offset).length();
      int untilEvent = RequestCount.take();
      TimeUnit.SECONDS.sleep(IDLE_SECONDS);
      return new Costs(untilEvent, RequestCount.take() / (double) IDLE_SECONDS, characters);
    }
  }

  private static CompletionStage<Void> write(WriterSystem node, String id) {
    return OneWrite.start(node, id, JOURNAL)
        .thenAccept(stored -> {
          if (!stored) {
            throw new IllegalStateException("the write to '%s' has failed".formatted(id));
          }
        });
  }

  /** Adds writers after the first one, which were last heard of an hour ago. */
  private void add(int count, boolean ended) throws Exception {
    Instant time = Instant.now().minus(Duration.ofHours(1));
    PreparedStatement entry =
        session.prepare(
            "INSERT INTO %s.writers (bucket, number, writer_id, started_at, schema_version, log_end) VALUES (?, ?, ?, ?, 9, ?)"
                .formatted(keyspace));
    PreparedStatement marker =
        session.prepare(
            "INSERT INTO %s.commit_log (writer_id, bucket, position, batches, adopted, settled_to, deletable_to, logged_at) VALUES (?, 0, 1, [], [], 1, 1, ?) USING TIMESTAMP 1"
                .formatted(keyspace));
    forEach(
        count,
        i -> {
          long number = i + 2L;
          UUID id = Uuids.timeBased();
          BoundStatement open = entry.bind(number / 10_000, number, id, time);
          return session
              .executeAsync(marker.bind(id, time))
              .thenCompose(done -> session.executeAsync(ended ? open.setLong("log_end", 2) : open));
        });
  }

  static void forEach(int count, IntFunction<CompletionStage<?>> step) throws Exception {
    for (int from = 0; from < count; from += IN_FLIGHT) {
      get(
          CompletableFuture.allOf(
              IntStream.range(from, Math.min(count, from + IN_FLIGHT))
                  .mapToObj(i -> step.apply(i).toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new)));
    }
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    session.close();
  }
}
