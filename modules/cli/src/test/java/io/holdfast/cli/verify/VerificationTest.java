// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A keyspace that is healthy at first, and then damaged with CQL. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Tag("cli")
class VerificationTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** All that a verification can find, but for those that {@code LostTransactionsTest} plants. */
  private static final Set<FindingKind> KINDS =
      EnumSet.complementOf(
          EnumSet.of(
              FindingKind.DERIVED_ROWS, FindingKind.MISSING_COMMIT, FindingKind.LOST_TRANSACTIONS));

  private static final int FILTER_BYTES = 1 << 20;

  /** How long a change under way may take. Only what is really wrong costs this time. */
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private @Nullable Report healthy;

  /** The report on the keyspace as {@link #fill} has left it. */
  private Report healthy() {
    if (healthy == null) {
      healthy = verify(PATIENT);
    }
    return healthy;
  }

  private Report verify(Duration moment) {
    try (KeyspaceReader reader = tool.open()) {
      return new Verification(reader, settings(1_000_000, moment, Optional.empty()), line -> {})
          .run();
    }
  }

  private static Verification.Settings settings(
      int rowsPerSecond, Duration moment, Optional<Path> checkpoint) {
    return new Verification.Settings(4, rowsPerSecond, moment, FILTER_BYTES, checkpoint);
  }

  /** Streams and actors with everything that a keyspace can have. */
  @BeforeAll
  void fill() throws Exception {
    Config fewCheckpoints =
        ConfigFactory.parseString("holdfast.subscription.checkpoint-events = 100")
            .withFallback(CASSANDRA.config());
    try (Application first = Application.start(fewCheckpoints, tool.keyspace())) {
      AtomicInteger handled = new AtomicInteger();
      DurableSubscription.named("all")
          .filter(FeedFilter.all())
          .from(FeedOffset.beginning())
          .start(
              first.store(),
              event -> {
                handled.incrementAndGet();
                return CompletableFuture.completedFuture(Done.getInstance());
              });
      try (Application second = Application.start(CASSANDRA.config(), tool.keyspace())) {
        use(first, second);
      }
      Awaitility.await().until(() -> handled.get() > 100);
    }
  }

  private static void use(Application first, Application second) throws Exception {
    for (int i = 0; i < 10; i++) {
      // Batches of three lie across the borders of partitions of ten.
      for (int batch = 0; batch < 9; batch++) {
        String stream = i < 3 ? "Still|" + i : "Moved|" + i;
        (batch % 4 == 3 ? second : first).append(stream, 3);
      }
    }
    for (int i = 0; i < 5; i++) {
      first.append("Truncated|" + i, 7);
      first.append("Truncated|" + i, 8);
      get(first.store().truncateStream("Truncated|" + i, 6 + i));
      second.append("Truncated|" + i, 2);
      first.append("Deleted|" + i, 4);
      get(first.store().deleteStream("Deleted|" + i, ExpectedVersion.any()));
    }
    get(first.store().setStreamMetadata("Last", StreamMetadata.none().withMaxCount(3)));
    for (int i = 0; i < 12; i++) {
      first.append("Last", 10);
    }
    ActorSystem system = first.system().classicSystem();
    for (int i = 0; i < 3; i++) {
      ActorRef diary = Diary.open(system, "diary-" + i);
      Diary.ask(diary, new Diary.Write(5));
      Diary.ask(diary, new Diary.Fail());
      Diary.ask(diary, new Diary.Write(9));
      Diary.ask(diary, new Diary.Save(i * 100_000));
      Diary.ask(diary, new Diary.Delete(i * 6L));
      Diary.ask(diary, new Diary.Write(1));
    }
    DurableStateUpdateStore<?> states =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateUpdateStore.class, "holdfast.durable-state-store");
    for (int revision = 1; revision <= 3; revision++) {
      get(states.deleteObject("state", revision));
    }
    for (FindingKind kind : KINDS) {
      first.append(Damages.stream(kind), 3);
      first.append(Damages.stream(kind), 1);
      first.append(Damages.stream(kind), 1);
    }
    String decided = Damages.stream(FindingKind.IGNORED_SNAPSHOT);
    get(
        first
            .store()
            .saveSnapshot(
                new StreamSnapshot<>(decided, "total", 1, 1, 4, new Application.Total(4))));
    get(
        first
            .store()
            .setStreamMetadata(
                Damages.stream(FindingKind.STALE_COPIES), StreamMetadata.none().withMaxCount(100)));
    // These are claimed then, since a deletion is recorded.
    for (FindingKind kind :
        List.of(
            FindingKind.UNDELETED_EVENTS,
            FindingKind.UNCLEARED_EVENTS,
            FindingKind.FOREIGN_EPOCH)) {
      get(first.store().truncateStream(Damages.stream(kind), 2));
    }
  }

  @Test
  @Order(1)
  void findsNothingInAHealthyKeyspace() {
    Report report = healthy();
    assertThat(report.findings()).isEmpty();
    assertThat(report.streams()).isEqualTo(24 + KINDS.size());
    assertThat(report.events()).isGreaterThan(300);
    assertThat(report.hasDamage()).isFalse();
  }

  @Test
  @Order(2)
  void goesOnAfterAnInterruption(@TempDir Path folder) {
    Path checkpoint = folder.resolve("checkpoint");
    Report whole = healthy();
    try (KeyspaceReader reader = tool.open()) {
      CompletableFuture<Verification> begun = new CompletableFuture<>();
      Verification slow =
          new Verification(
              reader, settings(100, PATIENT, Optional.of(checkpoint)), line -> begun.join().stop());
      begun.complete(slow);
      assertThatThrownBy(slow::run).isInstanceOf(CancellationException.class);
      assertThat(checkpoint).exists();

      Report rest =
          new Verification(
                  reader, settings(1_000_000, PATIENT, Optional.of(checkpoint)), line -> {})
              .run();
      assertThat(rest.findings()).isEmpty();
      assertThat(rest.events()).isEqualTo(whole.events());
      assertThat(rest.streams()).isEqualTo(whole.streams());
      assertThat(checkpoint).doesNotExist();
    }
  }

  @Test
  @Order(3)
  void findsNothingWhileNodesWriteAndTakeStreamsFromEachOther() throws Exception {
    try (Application first = Application.start(CASSANDRA.config(), tool.keyspace());
        Application second = Application.start(CASSANDRA.config(), tool.keyspace())) {
      AtomicBoolean ended = new AtomicBoolean();
      List<CompletableFuture<Void>> writers =
          List.of(
              OwnThread.run(() -> write(first, ended)), OwnThread.run(() -> write(second, ended)));
      assertThat(verify(PATIENT).findings()).isEmpty();
      ended.set(true);
      for (CompletableFuture<Void> writer : writers) {
        get(writer);
      }
    }
    assertThat(verify(PATIENT).findings()).isEmpty();
  }

  private static void write(Application application, AtomicBoolean ended) {
    String own = application.system().address().toString();
    ActorRef diary = Diary.open(application.system().classicSystem(), "diary-" + own);
    for (int i = 0; !ended.get(); i++) {
      try {
        application.append("Last", 1);
        application.append("Moved|" + i % 7, 1 + i % 4);
        application.append("New|%s-%s".formatted(own, i), 1 + i % 3);
        if (i % 5 == 0) {
          String truncated = "Truncated|" + i % 4;
          long version = application.append(truncated, 3);
          get(application.store().truncateStream(truncated, version - 1));
          Diary.ask(diary, new Diary.Delete(Diary.ask(diary, new Diary.Write(2)) - 1));
          Diary.ask(diary, new Diary.Save(i % 2 * 100_000));
        }
      } catch (Exception e) {
        // The other application has just taken the stream.
        assertThat(e).hasCauseInstanceOf(EventStoreException.class);
      }
    }
  }

  @Test
  @Order(4)
  void findsEachKindOfDamage() throws Exception {
    List<Finding> planted;
    try (KeyspaceReader reader = tool.open()) {
      planted = new Damages(CASSANDRA.session(), reader).plantAll();
    }
    assertThat(planted).extracting(Finding::kind).containsAll(KINDS);
    assertThat(verify(Duration.ofMillis(100)).findings())
        .containsExactlyInAnyOrderElementsOf(planted);
  }

  @Test
  @Order(5)
  void findsThatALogHasLostItsEnd() throws Exception {
    String writer;
    try (KeyspaceReader reader = tool.open()) {
      writer = new Damages(CASSANDRA.session(), reader).loseLogEnd(1);
    }
    assertThat(verify(Duration.ZERO).findings())
        .anySatisfy(finding -> {
          assertThat(finding.kind()).isEqualTo(FindingKind.MISSING_LOG_ROWS);
          assertThat(finding.subject()).isEqualTo(writer);
          assertThat(finding.first()).isEqualTo(2);
          assertThat(finding.last()).isGreaterThan(100);
        });
  }
}
