// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.journal.Diary.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.journal.Cleanup;
import io.holdfast.journal.JournalException;
import io.holdfast.testkit.CassandraExtension;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cleanups while their actor system ends. */
@Tag("slow")
@Tag("store")
class CleanupShutdownTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Far more ids than a cleanup can handle before the system has ended. */
  private static final int MANY = 200_000;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyStageFailsAndARetryCompletesTheWork(boolean isCoordinated) {
    String keyspace = KEYSPACES.empty();
    List<CompletionStage<Done>> running;
    Cleanup cleanup;
    // No stage may depend on the journal's timeout.
    try (JournalSystem node =
        JournalSystem.start(
            CASSANDRA,
            keyspace,
            """
            holdfast.journal.circuit-breaker.call-timeout = 1 hour
            holdfast.journal.recovery-event-timeout = 2 hours
            pekko.coordinated-shutdown.run-by-actor-system-terminate = %s
            """
                .formatted(isCoordinated))) {
      for (String id : List.of("all", "events", "before")) {
        run(node, id, new Diary.Write("ab"), new Diary.Save(), new Diary.Delete(1));
      }
      cleanup = new Cleanup(node.system());
      running = begin(cleanup, MANY);
      get(cleanup.deleteAll("other"));
    }
    running.forEach(stage -> failure(stage, JournalException.class));
    begin(cleanup, 1).forEach(stage -> failure(stage, JournalException.class));

    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, "")) {
      begin(new Cleanup(node.system()), 1).forEach(stage -> get(stage));
      assertThat(run(node, "all")).isEqualTo(" at 2");
      assertThat(Diary.inFeed(node, "all")).isEmpty();
      assertThat(run(node, "before")).isEqualTo("ab at 2");
      assertThat(node.replay("events").events()).isEmpty();
      assertThat(Diary.inFeed(node, "events")).isEmpty();
    }
  }

  private static List<CompletionStage<Done>> begin(Cleanup cleanup, int times) {
    return List.of(
        cleanup.deleteAll(Collections.nCopies(times, "all")),
        cleanup.deleteAllEvents(Collections.nCopies(times, "events")),
        cleanup.cleanupBeforeSnapshot(Collections.nCopies(times, "before"), 1),
        cleanup.deleteState(Collections.nCopies(times, "state")));
  }
}
