// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.BoundedMap;
import io.holdfast.internal.workflows.common.Memos;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The time at which a process would have got each answer without an outage. An event waits only for
 * the commands that were declared before it by this time. It orders inputs and nothing else, so a
 * wrong clock loses no work. Thread-safe.
 *
 * <p>A message is <em>ready</em> when it is due, and the one before it has its answer. It then
 * waits for the manager, and is sent. The sending that succeeds counts in full, because a target
 * may be slow. The wait counts unless the manager was down or behind. So virtual time is real time
 * until the first outage, and then runs behind it by a <em>lag</em>. The lag ends when the process
 * has nothing to do.
 *
 * <p>For example, an order comes at 12:00 and its cancellation at 12:05, while the manager is down.
 * At 13:00, the manager sends <i>reserve</i>, and <i>charge</i> follows from the answer. That
 * answer has the virtual time 12:00:00.1, so the cancellation waits for <i>charge</i>, too. A
 * cancellation at 12:00:00.05 would not.
 *
 * <p>An answer is stored in the same transaction that ends the sending, so its metadata cannot have
 * the duration. It has the start and the lag, and its timestamp is the end.
 */
public final class VirtualTime {
  /** The entry of an answer's metadata with the real time at which the delivery began. */
  private static final String BEGAN = "deliveryMillis";

  private static final String LAG = "deliveryLagMillis";

  /** A deadline that is later counts as overdue, too. */
  private static final long MAX_WAIT_MILLIS = 1_000;

  /** Stands for a wait with an outage: about the time that an event takes through the feed. */
  private static final long USUAL_MILLIS = 100;

  /** The start of a delivery. */
  public record Start(long realMillis, long lagMillis) {
    EventMetadata addTo(EventMetadata metadata) {
      EventMetadata begun = metadata.with(BEGAN, realMillis);
      return lagMillis == 0 ? begun : begun.with(LAG, lagMillis);
    }

    private Moment endingAt(long endMillis) {
      return new Moment(endMillis, Math.max(realMillis, endMillis) - lagMillis);
    }
  }

  private record Moment(long realMillis, long virtualMillis) {
    static Moment at(long millis) {
      return new Moment(millis, millis);
    }

    /** Of any event in the step of an answer. */
    static Moment of(StreamDomainEvent<?> event) {
      return Memos.number(event, BEGAN)
          .map(began -> new Start(began, Memos.number(event, LAG).orElse(0L)))
          .map(start -> start.endingAt(event.timestamp()))
          .orElse(at(event.timestamp()));
    }

    Moment latest(Moment other) {
      return new Moment(
          Math.max(realMillis, other.realMillis), Math.max(virtualMillis, other.virtualMillis));
    }
  }

  private final InstantSource clock;

  /** By process. The messages of one round are read together, before the first has its answer. */
  private final Map<String, Moment> lastAnswers = BoundedMap.of(10_000);

  public VirtualTime(InstantSource clock) {
    this.clock = clock;
  }

  private static long counted(long waitMillis) {
    return waitMillis > MAX_WAIT_MILLIS ? USUAL_MILLIS : Math.max(0, waitMillis);
  }

  /**
   * Whether an event waits for the answer to an untimed command. The step of an event or a deadline
   * has had its turn, so its commands come first. So does a command that has failed.
   */
  public static boolean precedes(StoredMessage command, long eventMillis) {
    return command.failedAt() > 0
        || !command.followsAnswer()
        || Moment.of(command.envelope()).virtualMillis() < eventMillis;
  }

  /** The message with a delivery that begins now, for the metadata of its answer. */
  public StoredMessage begin(StoredMessage message) {
    long now = clock.millis();
    Moment due =
        message
            .due()
            .map(Instant::toEpochMilli)
            .or(message::inputMillis)
            .map(Moment::at)
            .orElse(Moment.of(message.envelope()));
    Moment ready =
        due.latest(message.lastAnswer().map(Moment::of).orElse(due))
            .latest(lastAnswers.getOrDefault(message.processId(), due));
    long virtualNow = ready.virtualMillis() + counted(now - ready.realMillis());
    return message.withStart(new Start(now, Math.max(0, now - virtualNow)));
  }

  /** Runs a delivery that stores an answer, and remembers its end. */
  public CompletionStage<Boolean> measure(
      StoredMessage message, Function<StoredMessage, CompletionStage<Boolean>> delivery) {
    StoredMessage begun = begin(message);
    return delivery
        .apply(begun)
        .thenApply(isDone -> {
          lastAnswers.put(
              message.processId(), begun.start().orElseThrow().endingAt(clock.millis()));
          return isDone;
        });
  }
}
