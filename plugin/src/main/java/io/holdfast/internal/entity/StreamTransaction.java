// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * One try to append to several streams, all or none. It runs on the caller's node.
 *
 * <ol>
 *   <li>In a <em>trial</em>, it asks all streams at once whether their parts fit. So most conflicts
 *       are found before anything is written, and one answer names all of them.
 *   <li>It reserves the streams one after the other, in the order of their ids. A reserved stream
 *       writes its part, is then prepared, and waits for the decision. Because all transactions
 *       have the same order, two of them never wait for each other. Only the writes overlap, so
 *       that they can share a sync.
 *   <li>When all streams are prepared, it commits the transaction by one conditional write. Nobody
 *       else ever commits it. Streams that have waited too long, and nodes that take a stream over,
 *       abort it instead if they come first.
 *   <li>It tells the streams, and answers when all of them have logged their parts.
 * </ol>
 *
 * <p>If this node dies, the streams that wait abort the transaction, unless it is committed. If a
 * stream does not answer after the commit, the outcome is unknown here. The next try finds the
 * events in all streams.
 */
final class StreamTransaction {
  interface Access {
    /**
     * Writes a part; the reply names the waiting actor. Without a transaction, it is a trial.
     *
     * @param onReserved may be run before the reply, if the part will never wait for its stream
     *     again
     */
    CompletionStage<StreamReply.ToPrepare> prepare(
        Part part, Optional<UUID> transaction, Duration timeout, @Nullable Runnable onReserved);

    /** Stores a decision unless there is one. Tells whether the stored one is a commit. */
    CompletionStage<Boolean> decide(UUID transaction, boolean commit);

    CompletionStage<StreamReply.ToAppend> tell(
        ActorRef<StreamCommand> stream, UUID transaction, boolean committed);
  }

  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

  private final Access access;
  private final List<Part> parts;
  private final UUID id;
  private final Duration prepareTimeout;
  private final Map<String, CompletionStage<StreamReply.ToPrepare>> sent = new LinkedHashMap<>();
  private final Map<Part, ActorRef<StreamCommand>> prepared = new LinkedHashMap<>();

  private volatile boolean hasRefusal;
  private long firstReservedNanos;

  /**
   * @param id of no other transaction
   * @param prepareTimeout how long to wait for the first stream, and then for all others together.
   *     A prepared stream waits just as long for the decision
   */
  StreamTransaction(Access access, List<Part> parts, UUID id, Duration prepareTimeout) {
    this.access = access;
    this.id = id;
    this.prepareTimeout = prepareTimeout;
    this.parts = new ArrayList<>(parts);
    this.parts.sort(Comparator.comparing(Part::streamId));
  }

  /** By stream: after a success, the answer of each part with events; otherwise the refusals. */
  CompletionStage<Map<String, StreamReply.ToAppend>> run() {
    return runTrial()
        .thenCompose(answers -> needsSecondTrial(answers) ? runTrial() : completedFuture(answers))
        // There is a result at once if a part is refused, or is stored already.
        .thenApply(answers -> PartAnswers.result(parts, answers))
        .thenCompose(result -> result.isPresent() ? completedFuture(result.get()) : prepareFrom(0));
  }

  private CompletionStage<Map<String, StreamReply.ToPrepare>> runTrial() {
    Map<String, CompletionStage<StreamReply.ToPrepare>> asked = new LinkedHashMap<>();
    for (Part part : parts) {
      asked.put(
          part.streamId(), prepare(part, Optional.empty(), prepareTimeout, /* onReserved= */ null));
    }
    return all(asked);
  }

  /**
   * A transaction with the same events may be committed during a trial, so that only some streams
   * report them. It had prepared all its streams before its commit, so all report them next time.
   */
  private boolean needsSecondTrial(Map<String, StreamReply.ToPrepare> answers) {
    boolean mayBeDuplicate = false;
    boolean allStored = true;
    for (Part part : parts) {
      StreamReply.ToPrepare answer = requireNonNull(answers.get(part.streamId()));
      mayBeDuplicate |= suggestsDuplicate(part, answer);
      allStored &= part.events().isEmpty() || answer instanceof StreamReply.AlreadyAppended;
    }
    return mayBeDuplicate && !allStored;
  }

  /**
   * Whether another transaction may have stored the same events. A part without events only checks
   * a version, and its conflict may come from a change after that transaction.
   */
  private static boolean suggestsDuplicate(Part part, StreamReply.ToPrepare answer) {
    return part.events().isEmpty()
        ? answer instanceof StreamReply.Conflict
        : answer instanceof StreamReply.AlreadyAppended;
  }

  private CompletionStage<Map<String, StreamReply.ToAppend>> prepareFrom(int next) {
    if (next == parts.size() || hasRefusal) {
      return all(sent).thenCompose(this::commitOrAbort);
    }
    Part part = parts.get(next);
    CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
    Runnable onReserved = next == parts.size() - 1 ? null : () -> mayGoOn.complete(null);
    sent.put(
        part.streamId(),
        prepare(part, Optional.of(id), timeLeft(), onReserved)
            .whenComplete((reply, never) -> {
              if (waitingActor(reply) == null) {
                hasRefusal = true;
              }
              mayGoOn.complete(null);
            }));
    return mayGoOn.thenCompose(reserved -> {
      if (next == 0) {
        firstReservedNanos = System.nanoTime();
      }
      return prepareFrom(next + 1);
    });
  }

  private static @Nullable ActorRef<StreamCommand> waitingActor(
      StreamReply.@Nullable ToPrepare reply) {
    return reply instanceof StreamReply.Prepared waits ? waits.stream() : null;
  }

  private CompletionStage<Map<String, StreamReply.ToAppend>> commitOrAbort(
      Map<String, StreamReply.ToPrepare> replies) {
    List<Part> unprepared = new ArrayList<>();
    for (Part part : parts) {
      ActorRef<StreamCommand> stream = waitingActor(replies.get(part.streamId()));
      if (stream == null) {
        unprepared.add(part);
      } else {
        prepared.put(part, stream);
      }
    }
    if (unprepared.isEmpty()) {
      return commit();
    }
    Part refused = unprepared.get(0); // Only parts after a refused one are not sent.
    StreamReply.ToPrepare reply = requireNonNull(replies.get(refused.streamId()));
    return abort().thenCompose(aborted -> resultAfterAbort(refused, reply));
  }

  private Duration timeLeft() {
    if (sent.isEmpty()) {
      return prepareTimeout;
    }
    Duration left = prepareTimeout.minusNanos(System.nanoTime() - firstReservedNanos);
    return left.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : left;
  }

  /** The refusal of one part. If it suggests a duplicate, a trial may find all events stored. */
  private CompletionStage<Map<String, StreamReply.ToAppend>> resultAfterAbort(
      Part part, StreamReply.ToPrepare reply) {
    Map<String, StreamReply.ToAppend> refused = Map.of(part.streamId(), refusal(reply));
    return suggestsDuplicate(part, reply)
        ? runTrial().thenApply(answers -> PartAnswers.result(parts, answers).orElse(refused))
        : completedFuture(refused);
  }

  /** No answer means the same as a refusal: this transaction will not be committed. */
  private CompletionStage<StreamReply.ToPrepare> prepare(
      Part part, Optional<UUID> transaction, Duration timeout, @Nullable Runnable onReserved) {
    return access
        .prepare(part, transaction, timeout, onReserved)
        .exceptionally(failure -> {
          Throwable cause = Stages.unwrap(failure);
          return cause instanceof TimeoutException
              ? Streams.UNANSWERED_PART
              : new StreamReply.Unavailable("it gave no answer: " + cause.getMessage());
        });
  }

  /**
   * The answer after an abort. An unknown write of a part now has no effect, so it is unavailable.
   * "Already appended" becomes unknown: the next try finds out if the other streams agree.
   */
  private static StreamReply.ToAppend refusal(StreamReply.ToPrepare reply) {
    if (reply instanceof StreamReply.Unknown unknown) {
      return new StreamReply.Unavailable(unknown.reason());
    } else if (reply instanceof StreamReply.ToAppend refusal
        && !(reply instanceof StreamReply.AlreadyAppended)) {
      return refusal;
    }
    return new StreamReply.Unknown("another append has just stored the same events");
  }

  /** Frees the prepared streams. If this fails, they abort the transaction after their timeout. */
  private CompletionStage<Void> abort() {
    return prepared.isEmpty()
        ? completedFuture(null)
        : access
            .decide(id, /* commit= */ false)
            .handle((committed, failure) -> {
              if (failure == null) {
                var _ = tellAll(/* committed= */ false);
              }
              return null;
            });
  }

  private CompletionStage<Map<String, StreamReply.ToAppend>> commit() {
    return access
        .decide(id, /* commit= */ true)
        .handle((committed, failure) ->
            failure == null ? end(committed, this::abortedByStream) : afterFailedCommit(failure))
        .thenCompose(ended -> ended);
  }

  /** Only the first decision counts, so an abort tells whether the commit was stored after all. */
  private CompletionStage<Map<String, StreamReply.ToAppend>> afterFailedCommit(Throwable failure) {
    return access
        .decide(id, /* commit= */ false)
        .thenCompose(committed -> end(committed, () -> "its commit has failed: " + cause(failure)));
  }

  private String abortedByStream() {
    return String.format(
        Locale.ROOT,
        "one of them has moved, or has waited too long: the commit came after %,d ms, and a stream waits %,d ms",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - firstReservedNanos),
        prepareTimeout.toMillis());
  }

  private CompletionStage<Map<String, StreamReply.ToAppend>> end(
      boolean committed, Supplier<String> whyAborted) {
    CompletionStage<Map<String, StreamReply.ToAppend>> told = tellAll(committed);
    if (committed) {
      return told;
    }
    String reason =
        "the append to several streams was aborted, because %s; try again"
            .formatted(whyAborted.get());
    String anyStream = parts.get(0).streamId(); // A refusal must name one.
    return completedFuture(Map.of(anyStream, new StreamReply.Unavailable(reason)));
  }

  private static String cause(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return cause instanceof TimeoutException
        ? "no answer came in time"
        : String.valueOf(cause.getMessage());
  }

  /** Tells all streams the decision. Waits only for those with events, which must log them. */
  private CompletionStage<Map<String, StreamReply.ToAppend>> tellAll(boolean committed) {
    Map<String, CompletionStage<StreamReply.ToAppend>> told = new LinkedHashMap<>();
    prepared.forEach((part, stream) -> {
      CompletionStage<StreamReply.ToAppend> answer =
          access.tell(stream, id, committed).handle(StreamTransaction::appendedOrUnknown);
      if (!part.events().isEmpty()) {
        told.put(part.streamId(), answer);
      }
    });
    return all(told);
  }

  private static StreamReply.ToAppend appendedOrUnknown(
      StreamReply.@Nullable ToAppend reply, @Nullable Throwable failure) {
    return reply instanceof StreamReply.Appended appended
        ? appended
        : new StreamReply.Unknown(
            "the stream has not confirmed that it has its new events: "
                + (failure == null ? reply : cause(failure)));
  }

  private static <T> CompletionStage<Map<String, T>> all(Map<String, CompletionStage<T>> stages) {
    return Stages.resultsByItem(stages.keySet(), stream -> requireNonNull(stages.get(stream)));
  }
}
