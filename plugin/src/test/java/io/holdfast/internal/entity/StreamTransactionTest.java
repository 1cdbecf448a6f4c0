// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Two clients append the same event, and it depends on another stream. That one changes as soon as
 * the first client has its answer.
 */
class StreamTransactionTest {
  private static final EventData EVENT =
      new EventData(
          "e",
          "T",
          new SerializedPayload(SerializedPayload.JSON, ByteString.fromString("{}")),
          null);

  private static final StreamReply.ToPrepare FITS = new StreamReply.Prepared(null);
  private static final StreamReply.Conflict CHANGED =
      new StreamReply.Conflict(ExpectedVersion.noStream(), 1, null);
  private static final StreamReply.AlreadyAppended STORED =
      new StreamReply.AlreadyAppended(
          List.of(new StreamReply.EventAt(1, new RecordedEvent(EVENT, 1))));

  /** Gives each stream's answers in turn. */
  private record Answers(
      Deque<StreamReply.ToPrepare> ofChecked, Deque<StreamReply.ToPrepare> ofWritten)
      implements StreamTransaction.Access {
    @Override
    public CompletionStage<StreamReply.ToPrepare> prepare(
        Part part, Optional<UUID> transaction, Duration timeout, @Nullable Runnable onReserved) {
      return CompletableFuture.completedFuture(
          (part.events().isEmpty() ? ofChecked : ofWritten).remove());
    }

    @Override
    public CompletionStage<Boolean> decide(UUID transaction, boolean commit) {
      return CompletableFuture.failedFuture(new AssertionError("no stream is prepared"));
    }

    @Override
    public CompletionStage<StreamReply.ToAppend> tell(
        ActorRef<StreamCommand> stream, UUID transaction, boolean committed) {
      return CompletableFuture.failedFuture(new AssertionError("no stream is prepared"));
    }
  }

  /** The answers of the second client, which begins with the streams in the order of their ids. */
  private static Map<String, StreamReply.ToAppend> run(
      List<StreamReply.ToPrepare> ofChecked, List<StreamReply.ToPrepare> ofWritten)
      throws Exception {
    return Patience.get(
        new StreamTransaction(
                new Answers(new ArrayDeque<>(ofChecked), new ArrayDeque<>(ofWritten)),
                List.of(
                    new Part("written", List.of(EVENT), ExpectedVersion.any()),
                    new Part("checked", List.of(), ExpectedVersion.noStream())),
                UUID.randomUUID(),
                Duration.ofMinutes(1))
            .run());
  }

  @Test
  void findsWhatAnotherHasStoredBetweenTheAnswers() throws Exception {
    assertThat(run(List.of(CHANGED, CHANGED), List.of(FITS, STORED)))
        .isEqualTo(Map.of("written", STORED));
  }

  @Test
  void findsWhatAnotherHasStoredBeforeItPreparesTheStreams() throws Exception {
    assertThat(run(List.of(FITS, CHANGED, CHANGED), List.of(FITS, STORED)))
        .isEqualTo(Map.of("written", STORED));
  }

  @Test
  void isAConflictIfNobodyHasStoredTheEvents() throws Exception {
    assertThat(run(List.of(CHANGED, CHANGED), List.of(FITS, FITS)))
        .isEqualTo(Map.of("checked", CHANGED));
    assertThat(run(List.of(FITS, CHANGED, CHANGED), List.of(FITS, FITS)))
        .isEqualTo(Map.of("checked", CHANGED));
  }

  /** A transaction of one stream, whose commit fails. */
  private static StreamReply.ToAppend withFailedCommit(boolean isStored) throws Exception {
    ActorRef<StreamCommand> stream = TestInbox.<StreamCommand>create().getRef();
    StreamTransaction.Access failing =
        new StreamTransaction.Access() {
          @Override
          public CompletionStage<StreamReply.ToPrepare> prepare(
              Part part,
              Optional<UUID> transaction,
              Duration timeout,
              @Nullable Runnable onReserved) {
            return CompletableFuture.completedFuture(new StreamReply.Prepared(stream));
          }

          @Override
          public CompletionStage<Boolean> decide(UUID transaction, boolean commit) {
            return commit
                ? CompletableFuture.failedFuture(new IllegalStateException("too few replicas"))
                : CompletableFuture.completedFuture(isStored);
          }

          @Override
          public CompletionStage<StreamReply.ToAppend> tell(
              ActorRef<StreamCommand> prepared, UUID transaction, boolean committed) {
            assertThat(committed).isEqualTo(isStored);
            return CompletableFuture.completedFuture(new StreamReply.Appended(1, 1));
          }
        };
    List<Part> parts = List.of(new Part("s", List.of(EVENT), ExpectedVersion.any()));
    return Patience.get(
            new StreamTransaction(failing, parts, UUID.randomUUID(), Duration.ofMinutes(1)).run())
        .get("s");
  }

  @Test
  void namesTheFailureOfACommitUnlessItIsStored() throws Exception {
    assertThat(withFailedCommit(true)).isInstanceOf(StreamReply.Appended.class);
    assertThat(withFailedCommit(false))
        .isEqualTo(
            new StreamReply.Unavailable(
                "the append to several streams was aborted, because its commit has failed: too few replicas; try again"));
  }

  /** Each stream waits for the decision from the moment at which it is prepared. */
  @Test
  void givesTheOtherStreamsTheTimeForWhichTheFirstOneWaits() throws Exception {
    Duration patience = Duration.ofMinutes(1);
    ActorRef<StreamCommand> stream = TestInbox.<StreamCommand>create().getRef();
    List<Long> preparedNanos = new ArrayList<>();
    StreamTransaction.Access slow =
        new StreamTransaction.Access() {
          @Override
          public CompletionStage<StreamReply.ToPrepare> prepare(
              Part part,
              Optional<UUID> transaction,
              Duration timeout,
              @Nullable Runnable onReserved) {
            if (transaction.isEmpty()) {
              return CompletableFuture.completedFuture(FITS);
            }
            long began = System.nanoTime();
            if (preparedNanos.isEmpty()) {
              while (System.nanoTime() - began < Duration.ofMillis(50).toNanos()) {
                Thread.onSpinWait();
              }
            } else {
              assertThat(timeout)
                  .isGreaterThanOrEqualTo(patience.minusNanos(began - preparedNanos.get(0)));
            }
            preparedNanos.add(System.nanoTime());
            return CompletableFuture.completedFuture(new StreamReply.Prepared(stream));
          }

          @Override
          public CompletionStage<Boolean> decide(UUID transaction, boolean commit) {
            return CompletableFuture.completedFuture(commit);
          }

          @Override
          public CompletionStage<StreamReply.ToAppend> tell(
              ActorRef<StreamCommand> prepared, UUID transaction, boolean committed) {
            return CompletableFuture.completedFuture(new StreamReply.Appended(1, 1));
          }
        };
    List<Part> parts =
        List.of(
            new Part("first", List.of(EVENT), ExpectedVersion.any()),
            new Part("second", List.of(EVENT), ExpectedVersion.any()));
    assertThat(Patience.get(new StreamTransaction(slow, parts, UUID.randomUUID(), patience).run()))
        .hasSize(2)
        .allSatisfy((id, reply) -> assertThat(reply).isInstanceOf(StreamReply.Appended.class));
  }
}
