// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.JournalSystem.Written;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Writes of different streams at the same time share requests, and nothing else. */
@Tag("slow")
@Tag("store")
class GroupedWritesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int STREAMS = 60;
  private static final int WRITES = 5;
  private static final String KEYSPACE = KEYSPACES.empty();
  private static final AtomicInteger TESTS = new AtomicInteger();

  private final String idPrefix = "test%s-".formatted(TESTS.incrementAndGet());

  @Test
  @Tag("essential")
  void shareRequestsBelowTheSizesThatCassandraWarnsOf() {
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    Logger driver = (Logger) LoggerFactory.getLogger("com.datastax.oss.driver");
    warnings.start();
    driver.addAppender(warnings);
    QueryLog.BATCH_SIZES.clear();
    try (JournalSystem journal = start("")) {
      List<Written> written = writeUntilSomeShareARequest(journal, 300, 2);

      assertThat(written).allSatisfy(answer -> assertThat(answer.stored()).hasSize(1));
      assertThat(QueryLog.BATCH_SIZES).allMatch(size -> size > 1 && size <= 10);
      List<Long> all = LongStream.rangeClosed(1, written.size() / STREAMS).boxed().toList();
      for (int stream = 0; stream < STREAMS; stream++) {
        assertThat(journal.replay(id(stream)).sequenceNrs()).isEqualTo(all);
      }
    } finally {
      driver.detachAppender(warnings);
    }
    assertThat(warnings.list)
        .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .extracting(ILoggingEvent::getFormattedMessage)
        .noneMatch(message -> message.contains("server side warning"));
  }

  /** Cassandra counts the rows that announce new streams, too: each has some 80 bytes. */
  @Test
  void thatCreateStreamsShareRequestsOfLimitedSize() {
    String settings =
        """
        holdfast.advanced.write-groups.max-streams = 1000
        holdfast.advanced.write-groups.max-bytes = 1 KiB
        """;
    try (JournalSystem journal = start(settings)) {
      CassandraStorage storage = new CassandraStorage(journal.system());
      Owner birth = new Owner(CassandraStorage.newWriterId(), 1);
      get(storage.readOwnership(id(0)));
      QueryLog.BATCH_SIZES.clear();
      get(
          CompletableFuture.allOf(
              IntStream.range(0, 2_000)
                  .mapToObj(stream ->
                      storage.announce(id(stream), Bid.birth(birth)).toCompletableFuture())
                  .toArray(CompletableFuture[]::new)));
      assertThat(QueryLog.BATCH_SIZES).isNotEmpty().allMatch(size -> size <= 20);
    }
  }

  @Test
  void areEachSentAloneWhereCassandraRefusesThemTogether() {
    QueryLog.BATCH_SIZES.clear();
    // Cassandra takes no request for several partitions that is above 50 KiB.
    try (JournalSystem journal = start("holdfast.advanced.write-groups.max-bytes = 1 MiB")) {
      assertThat(writeUntilSomeShareARequest(journal, 20_000, 3))
          .allSatisfy(answer -> {
            assertThat(answer.failure()).isNull();
            assertThat(answer.stored()).hasSize(1);
          });
    }
  }

  /** No setting allows so many; the driver throws instead of sending them. */
  @Test
  void areAnsweredWhereTheyAreMoreThanARequestTakes() {
    try (JournalSystem journal = start("")) {
      CassandraStorage storage = new CassandraStorage(journal.system());
      StorageException refused =
          failure(
              storage.fill("long", 1, 70_000, 1, CassandraStorage.newWriterId(), 0),
              StorageException.class);
      assertThat(refused).hasMessageContaining("70,000 rows");
      assertThat(refused.effect()).isEqualTo(Effect.NONE);
    }
  }

  @Test
  void goAloneWhereGroupsAreTurnedOff() {
    QueryLog.BATCH_SIZES.clear();
    try (JournalSystem journal = start("holdfast.advanced.write-groups.max-streams = 1")) {
      assertThat(writeAtOnce(journal, 300, 1))
          .allSatisfy(answer -> assertThat(answer.stored()).hasSize(1));
      assertThat(QueryLog.BATCH_SIZES).isEmpty();
    }
  }

  /** The reads of streams are grouped like the writes that create them. */
  @Test
  void findsEveryStreamWherePagesAreSmallerThanGroups() {
    try (JournalSystem journal = start("datastax-java-driver.basic.request.page-size = 2")) {
      writeAtOnce(journal, 300, 1);
      CassandraStorage storage = new CassandraStorage(journal.system());
      List<CompletableFuture<Optional<StreamOwnership>>> reads =
          IntStream.range(0, STREAMS)
              .mapToObj(stream -> storage.readOwnership(id(stream)).toCompletableFuture())
              .toList();
      assertThat(reads).allSatisfy(read -> assertThat(Patience.get(read)).isPresent());
    }
  }

  /** Without copies of events: their batches would be counted as groups of streams. */
  private static JournalSystem start(String settings) {
    return JournalSystem.start(
        CASSANDRA, KEYSPACE, QueryLog.SETTING + "\nholdfast.feed.copies = off\n" + settings);
  }

  /** How many of those that are under way together share one depends on the machine. */
  private List<Written> writeUntilSomeShareARequest(JournalSystem journal, int bytes, int least) {
    List<Written> all = new ArrayList<>();
    await()
        .until(() -> {
          all.addAll(writeAtOnce(journal, bytes, all.size() / STREAMS + 1));
          return QueryLog.BATCH_SIZES.stream().anyMatch(size -> size >= least);
        });
    return all;
  }

  /** Each stream's writes wait for each other, those of different streams do not. */
  private List<Written> writeAtOnce(JournalSystem journal, int bytes, int firstSequenceNr) {
    ExecutorService threads = Executors.newFixedThreadPool(STREAMS);
    try {
      List<CompletableFuture<List<Written>>> all =
          IntStream.range(0, STREAMS)
              .mapToObj(stream ->
                  CompletableFuture.supplyAsync(
                      () -> write(journal, stream, bytes, firstSequenceNr), threads))
              .toList();
      return all.stream().flatMap(answers -> answers.join().stream()).toList();
    } finally {
      threads.shutdown();
    }
  }

  private List<Written> write(JournalSystem journal, int stream, int bytes, int firstSequenceNr) {
    List<Written> answers = new ArrayList<>();
    for (int i = 0; i < WRITES; i++) {
      answers.add(
          journal.write(JournalSystem.atomic(id(stream), firstSequenceNr + i, "x".repeat(bytes))));
    }
    return answers;
  }

  private String id(int stream) {
    return idPrefix + stream;
  }
}
