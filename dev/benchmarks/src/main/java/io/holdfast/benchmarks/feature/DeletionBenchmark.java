// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.EntitySubject;
import io.holdfast.benchmarks.subject.EventStoreSubject;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.Subject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/**
 * Measures whether writing and reading stay as fast as they are while Holdfast deletes as much as
 * it stores. Each load stands for a month: Cassandra may drop tombstones after a third of the time,
 * as it may after ten days by default.
 */
final class DeletionBenchmark {
  private static final String PURGING = "holdfast.feed.keep-deleted-events = off\n";

  /** The parts of a month whose figures are reported together, and the days of each. */
  private static final int PARTS = 6;

  private static final int DAYS = 5;

  private static final Load.StoredStreams LIMITED = new Load.StoredStreams(20, 100);
  private static final Load.StoredStreams ACTORS = new Load.StoredStreams(100, 30);
  private static final Load.StoredStreams KEPT = new Load.StoredStreams(100, 10);

  private static final Duration ANSWER = Duration.ofMinutes(1);

  /** The feed's log, from which Holdfast deletes nothing by default. */
  private static final String LOG = "commit_log";

  /** A load, with a keyspace of its own. */
  private record Month(String scenario, String keyspace, Subject subject, Load write, Load read) {}

  private final Contact cassandra;
  private final Plan plan;
  private final Results results = new Results();

  /** Use an instance for one run only. */
  DeletionBenchmark(Contact cassandra, Plan plan) {
    this.cassandra = cassandra;
    this.plan = plan;
  }

  /**
   * The rounds of each load: those of the plan or a few more, as many in each part of the month.
   */
  int rounds() {
    return (plan.rounds() + PARTS - 1) / PARTS * PARTS;
  }

  /** Reads take less time than writes, since many more of them fit into it than are needed. */
  private static Duration readTime(Duration writeTime) {
    return writeTime.dividedBy(2);
  }

  /**
   * Every round has all loads in turn. If they ran one after the other, the first one would have
   * the time in which Cassandra's compiler still makes it faster.
   */
  Results run() throws Exception {
    try (Subject limited = EventStoreSubject.start(cassandra, "max_count", 1);
        Subject actors =
            new EntitySubject(
                HoldfastNode.start(cassandra, "snapshots", EntitySubject.SETTINGS + PURGING),
                "holdfast.snapshot-store",
                RetentionCriteria.snapshotEvery(10, 2).withDeleteEventsOnSnapshot());
        Subject deleted = EventStoreSubject.start(cassandra, "deleted", 1);
        CqlSession session = cassandra.connect();
        DatabaseMeter meter = new DatabaseMeter(cassandra, null)) {
      List<Month> months =
          List.of(
              new Month(
                  "streams that keep 100 events",
                  "max_count",
                  limited,
                  new Load.AppendToLimited(LIMITED, 200),
                  new Load.Read(LIMITED, 1)),
              new Month(
                  "a snapshot every 10 events",
                  "snapshots",
                  actors,
                  new Load.AppendToLimited(ACTORS, 100),
                  new Load.Decide(ACTORS)),
              new Month(
                  "streams created and deleted",
                  "deleted",
                  deleted,
                  new Load.CreateAndDelete(100),
                  new Load.Read(KEPT, 1)));
      Duration turn = plan.window().plus(readTime(plan.window()));
      Duration grace = turn.multipliedBy((long) months.size() * rounds()).dividedBy(3);
      for (Month month : months) {
        System.err.printf("%s: warm-up%n", month.scenario);
        month.subject.prepare(month.write);
        month.subject.prepare(month.read);
        shortenGrace(session, month.keyspace, grace);
        month.subject.measure(month.write, plan.warmUp());
        month.subject.measure(month.read, readTime(plan.warmUp()));
      }
      meter.settle();
      Rounds.run(
          rounds(),
          round -> {
            int before = (round.number() - 1) * PARTS / rounds() * DAYS;
            String days = "days %s–%s".formatted(before + 1, before + DAYS);
            for (Month month : months) {
              Figures figures = measure(session, meter, month);
              figures.report(results, month.scenario, days);
            }
          });
    }
    return results;
  }

  private Figures measure(CqlSession session, DatabaseMeter meter, Month month) throws Exception {
    Map<String, Double> written =
        meter.untilIdle(month.subject, month.write, plan.window(), Duration.ZERO).values();
    Map<String, Double> answered =
        month.subject.measure(month.read, readTime(plan.window())).values();
    Map<String, Double> values = new LinkedHashMap<>();
    for (String figure : List.of(Figures.RATE, Figures.SERVER_UNTIL_IDLE)) {
      values.put(figure, written.getOrDefault(figure, Double.NaN));
    }
    for (String figure : List.of(Figures.P50, Figures.P99)) {
      values.put(figure, answered.getOrDefault(figure, Double.NaN));
    }
    values.put(
        Figures.TOMBSTONES,
        rows(session, month.keyspace, "max", "tombstones_per_read")
            .mapToDouble(DeletionBenchmark::number)
            .max()
            .orElse(0));
    values.put(
        Figures.DISK,
        rows(session, month.keyspace, "mebibytes", "disk_usage")
            .filter(row -> !LOG.equals(row.getString(1)))
            .mapToDouble(DeletionBenchmark::number)
            .sum());
    return new Figures(values);
  }

  private static void shortenGrace(CqlSession session, String keyspace, Duration grace) {
    for (String table : List.of("events", "streams", "snapshots", "stream_snapshots")) {
      execute(
          session,
          "ALTER TABLE %s.%s WITH gc_grace_seconds = %s"
              .formatted(keyspace, table, grace.toSeconds()));
    }
  }

  /** The rows of a keyspace in a view that has one for each table. */
  private static Stream<Row> rows(CqlSession session, String keyspace, String column, String view) {
    return execute(
            session,
            "SELECT keyspace_name, table_name, %s FROM system_views.%s".formatted(column, view))
        .stream()
        .filter(row -> keyspace.equals(row.getString(0)));
  }

  private static double number(Row row) {
    return row.getObject(2) instanceof Number number ? number.doubleValue() : 0;
  }

  /** Cassandra has just been under load, so its answer may take longer than by default. */
  private static List<Row> execute(CqlSession session, String cql) {
    return session.execute(SimpleStatement.newInstance(cql).setTimeout(ANSWER)).all();
  }
}
