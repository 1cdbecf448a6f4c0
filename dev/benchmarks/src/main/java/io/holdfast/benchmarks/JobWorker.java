// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The process of one {@link JobSubject}. Each request is a {@link Round}. */
public final class JobWorker {
  /**
   * The argument of the process.
   *
   * @param log as {@link EventLog#of} takes it
   */
  record Start(JobSubject subject, @Nullable String log) {}

  /**
   * Cases to run in one store.
   *
   * @param keyspace a new one, unless the only case is {@link JobCase#REBUILD_10X}
   * @param postgresql the JDBC URL, for {@link JobSubject#PEER_JDBC}
   * @param warmUp whether the cases that only read are repeated for some seconds
   */
  record Round(
      CassandraKeyspace keyspace,
      @Nullable String postgresql,
      JobPlan.Sync sync,
      Workload.Order order,
      int events,
      Set<JobCase> cases,
      boolean warmUp) {}

  private JobWorker() {}

  /** Serves until the standard input ends. */
  public static void main(String[] arguments) throws Exception {
    WorkerMain.serve(
        Round.class,
        () -> {
          Start start = new ObjectMapper().readValue(arguments[0], Start.class);
          EventLog log = EventLog.of(start.log());
          return round -> {
            try (JobStore store =
                open(start.subject(), round.keyspace(), round.postgresql(), round.sync())) {
              return new JobRound(
                      start.subject(), store, new Workload(log, round.events(), round.order()))
                  .run(round.cases(), round.warmUp());
            }
          };
        });
  }

  static JobStore open(
      JobSubject subject,
      CassandraKeyspace keyspace,
      @Nullable String postgresql,
      JobPlan.Sync sync)
      throws Exception {
    return switch (subject) {
      case HOLDFAST, BASELINE -> new HoldfastJobStore(keyspace);
      case PEER_CASSANDRA -> new CassandraPeerJobStore(keyspace);
      case PEER_JDBC -> {
        String url = requireNonNull(postgresql);
        yield new JdbcPeerJobStore(keyspace.cassandra(), url, new PostgresSchema(url), sync);
      }
    };
  }
}
