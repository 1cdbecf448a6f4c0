// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.BoundedMap;
import io.holdfast.internal.workflows.common.Memos;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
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
 * <p>A delay does not count for an event that was recorded after its end. So a cancellation at
 * 13:00:01 stops the chain as if there had been no outage.
 *
 * <p>An answer is stored in the same transaction that ends the sending, so its metadata cannot have
 * the duration. It has the start and the lag, and its timestamp is the end.
 */
public final class VirtualTime {
  /** The entry of an answer's metadata with the real time at which the delivery began. */
  private static final String BEGAN = "deliveryMillis";

  private static final String LAG = "deliveryLagMillis";
  private static final String DELAYS = "deliveryDelays";

  /** A deadline that is later counts as overdue, too. */
  private static final long MAX_WAIT_MILLIS = 1_000;

  /** Stands for a wait with an outage: about the time that an event takes through the feed. */
  private static final long USUAL_MILLIS = 100;

  /** For an event that is older than this many delays, the earlier ones count, too. */
  private static final int MAX_DELAYS = 4;

  /** The real time at which a delay has ended, and the whole lag by then. */
  public record Delay(long endMillis, long lagMillis) {}

  /**
   * The start of a delivery.
   *
   * @param delays the latest ones that make up the lag, oldest first
   */
  public record Start(long realMillis, long lagMillis, List<Delay> delays) {
    /** Without a list, the whole lag ends with this start. */
    private static Start of(StreamDomainEvent<?> event, long began) {
      long lag = Memos.number(event, LAG).orElse(0L);
      return new Start(
          began,
          lag,
          event.metadata().entries().get(DELAYS) instanceof List<?> rows
              ? rows.stream().map(row -> new Delay(number(row, 0), number(row, 1))).toList()
              : List.of(new Delay(began, lag)));
    }

    private static long number(Object row, int index) {
      return ((Number) ((List<?>) row).get(index)).longValue();
    }

    EventMetadata addTo(EventMetadata metadata) {
      EventMetadata begun = metadata.with(BEGAN, realMillis);
      if (lagMillis == 0) {
        return begun;
      }

      EventMetadata lagging = begun.with(LAG, lagMillis);
      return delays.equals(List.of(new Delay(realMillis, lagMillis)))
          ? lagging
          : lagging.with(
              DELAYS, delays.stream().map(it -> List.of(it.endMillis(), it.lagMillis())).toList());
    }

    private Moment endingAt(long endMillis) {
      return new Moment(endMillis, Math.max(realMillis, endMillis) - lagMillis, delays);
    }
  }

  private record Moment(long realMillis, long virtualMillis, List<Delay> delays) {
    static Moment at(long millis) {
      return new Moment(millis, millis, List.of());
    }

    /** Of any event in the step of an answer. */
    static Moment of(StreamDomainEvent<?> event) {
      return Memos.number(event, BEGAN)
          .map(began -> Start.of(event, began).endingAt(event.timestamp()))
          .orElse(at(event.timestamp()));
    }

    /** The lag may shrink, and that of the delays with it. */
    Moment latest(Moment other) {
      Moment last = realMillis > other.realMillis ? this : other;
      long virtual = Math.max(virtualMillis, other.virtualMillis);
      long lag = last.realMillis - virtual;
      return new Moment(
          last.realMillis,
          virtual,
          last.delays.stream()
              .map(it -> new Delay(it.endMillis(), Math.min(it.lagMillis(), lag)))
              .filter(it -> it.lagMillis() > 0)
              .toList());
    }

    /** The virtual time without the delays that had ended before an event. */
    long seenFrom(long eventMillis) {
      return virtualMillis
          + delays.stream()
              .filter(it -> it.endMillis() < eventMillis)
              .mapToLong(Delay::lagMillis)
              .max()
              .orElse(0);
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
        || Moment.of(command.envelope()).seenFrom(eventMillis) < eventMillis;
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
    long wait = now - ready.realMillis();
    long lag = Math.max(0, now - ready.virtualMillis() - counted(wait));
    List<Delay> delays = new ArrayList<>(ready.delays());
    if (wait > MAX_WAIT_MILLIS) {
      delays.add(new Delay(now, lag));
    }
    return message.withStart(
        new Start(
            now,
            lag,
            delays.stream()
                .skip(Math.max(0, delays.size() - MAX_DELAYS))
                .map(it -> new Delay(it.endMillis(), Math.min(it.lagMillis(), lag)))
                .toList()));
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
