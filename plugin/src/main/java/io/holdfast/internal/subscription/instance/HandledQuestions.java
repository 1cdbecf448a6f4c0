// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.memory.HeapShare;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore;
import io.holdfast.internal.subscription.node.WaitReason;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instance's side of {@code awaitHandled}. An event is <em>passed</em> once it is handled or
 * parked. {@link #answer} tells which, unless a restore of the handler's database has undone it.
 *
 * <p>The instance remembers what it has passed since its start. Normally the awaited event is
 * there, or is delivered within milliseconds. Otherwise it may have been handled before the start,
 * or may never be delivered because of the filter or a deletion. So the instance reads the events
 * ahead of it: an event that is not among them is passed. One such read serves all callers that
 * wait, and tells them how far behind the instance is.
 *
 * <p>For example, a caller waits for version 7 of a stream, and the instance has just restarted. If
 * the stream's first event ahead is 8, then 7 is passed. If it is 6, the caller is told "behind",
 * and gets its final answer when the instance calls {@link #passed} for 7.
 */
final class HandledQuestions {
  private static final Logger LOG = LoggerFactory.getLogger(HandledQuestions.class);

  /** The feed normally delivers an event within this time. Younger events are not looked for. */
  private static final Duration DELIVERY_TIME = Duration.ofMillis(200);

  /** The delay between two reads of the events ahead, if the first one has answered a caller. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static final class Waiter {
    final AwaitedEvents events;
    final Consumer<HandledAnswer> reply;
    EventLoop.Timer timeout = () -> {};
    boolean isDone;
    boolean isKnownAhead; // A read has shown that its events are to come, so it needs no other.

    Waiter(AwaitedEvents events, Consumer<HandledAnswer> reply) {
      this.events = events;
      this.reply = reply;
    }
  }

  private final LocalSubscription local;
  private final EventLoop loop;
  private final ProgressStore.Session session;
  private final ParkedRows rows;
  private final Supplier<InstanceProgress> progress;
  private final Function<FeedOffset, CompletionStage<Optional<EventsAhead>>> eventsAfter;
  private final Supplier<CompletionStage<Void>> requireOwner;
  private final PassedVersions passedVersions = new PassedVersions();
  private final Map<String, List<Waiter>> waiting = new HashMap<>();

  /** The last event of which a part was parked. Other parts may follow. */
  private @Nullable Delivery lastParked;

  /**
   * Counts the calls of {@link #suspendAnswers}. A read's result is used only if none came
   * meanwhile.
   */
  private int offsetLosses;

  private boolean knowsOffset;

  /** Whether the events ahead are being read, or will be after a pause. */
  private boolean isReadingAhead;

  HandledQuestions(
      LocalSubscription local,
      EventLoop loop,
      ProgressStore.Session session,
      ParkedRows rows,
      Supplier<InstanceProgress> progress,
      Function<FeedOffset, CompletionStage<Optional<EventsAhead>>> eventsAfter,
      Supplier<CompletionStage<Void>> requireOwner) {
    this.local = local;
    this.loop = loop;
    this.session = session;
    this.rows = rows;
    this.progress = progress;
    this.eventsAfter = eventsAfter;
    this.requireOwner = requireOwner;
  }

  /** Events may have to be handled again, so nobody is told "handled" until {@link #begin}. */
  void suspendAnswers() {
    offsetLosses++;
    knowsOffset = false;
    passedVersions.clear();
  }

  /** The instance knows from which offset it continues, so answers are possible again. */
  void begin() {
    knowsOffset = true;
    UUID generation = progress.get().generation();
    // A caller with another generation may know of a reset that is unnoticed here. It asks again.
    waiters().stream().filter(waiter -> !waiter.events.mayBeIn(generation)).forEach(this::finish);
    waiters().forEach(waiter -> waiter.isKnownAhead = false);
    readAheadAfter(Duration.ZERO);
  }

  /**
   * Asks whether events are handled.
   *
   * @param waitTime how long to wait for them. After that, only a read of the events ahead that is
   *     in flight still answers. Otherwise, slow reads would never answer anybody
   * @param reply receives {@link HandledAnswer.Behind} any number of times, and then at most one
   *     other answer
   */
  void ask(AwaitedEvents events, Duration waitTime, Consumer<HandledAnswer> reply) {
    if (passedVersions.include(events)) {
      answer(events, reply);
      return;
    }
    addWaiter(events, waitTime, reply);
    // Gives the delivery its time, but leaves at least half of the wait for the read.
    readAheadAfter(Collections.min(List.of(timeToDeliver(events), waitTime.dividedBy(2))));
  }

  private void addWaiter(AwaitedEvents events, Duration waitTime, Consumer<HandledAnswer> reply) {
    Waiter waiter = new Waiter(events, reply);
    waiter.timeout = loop.after(waitTime, () -> removeFromWaiting(waiter));
    waiting.computeIfAbsent(events.streamId(), added -> new ArrayList<>()).add(waiter);
  }

  private Duration timeToDeliver(AwaitedEvents events) {
    long ageMillis = loop.now().toEpochMilli() - events.recordedAtMillis();
    return Duration.ofMillis(Math.max(0, DELIVERY_TIME.toMillis() - Math.max(0, ageMillis)));
  }

  private void finish(Waiter waiter) {
    waiter.isDone = true;
    waiter.timeout.cancel();
    removeFromWaiting(waiter);
  }

  private void removeFromWaiting(Waiter waiter) {
    waiting.computeIfPresent(
        waiter.events.streamId(),
        (streamId, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
  }

  /** The instance has handled an event, or has parked it. */
  void passed(Delivery event, boolean isParked) {
    if (isParked) {
      lastParked = event;
    }
    if (!event.last() || !knowsOffset) {
      return;
    }
    boolean isPartParked = lastParked != null && event.isPartOf(lastParked);
    // An earlier part may have been parked before the instance started.
    boolean mayBeParked = isParked || isPartParked || event.part() > 0;
    passedVersions.add(event.streamId(), event.version(), mayBeParked);
    for (Waiter waiter : List.copyOf(waiting.getOrDefault(event.streamId(), List.of()))) {
      if (waiter.events.toVersion() <= event.version()) {
        finish(waiter);
        answer(waiter.events, waiter.reply);
      }
    }
  }

  /** Answers for passed events, after reading the stored position: a restore may have undone it. */
  private void answer(AwaitedEvents events, Consumer<HandledAnswer> reply) {
    int offsetLossesBefore = offsetLosses;
    loop.whenComplete(
        session.current(progress.get().offset()),
        (position, failure) -> {
          if (position == null) { // The read has failed.
            String error = FailureText.of(requireNonNull(failure));
            reply.accept(new HandledAnswer.Behind(State.RETRYING, error, /* lag= */ null));
          } else if (position.isEmpty() || offsetLossesBefore != offsetLosses) {
            // Somebody else has moved the offset, or may have. So the events may come again.
            addWaiter(events, local.settings().heartbeatInterval(), reply);
            readAheadAfter(local.settings().pollInterval());
          } else {
            answerWhetherParked(events, listedAmong(events, position.get()), reply);
          }
        });
  }

  private static OwedEvents listedAmong(AwaitedEvents events, ProgressStore.Position position) {
    String stream = events.streamId();
    return OwedEvents.of(Map.of(stream, position.parked().getOrDefault(stream, Set.of())))
        .filter((id, version) -> version >= events.fromVersion() && version <= events.toVersion());
  }

  /**
   * Tells handled events from parked ones. If that fails, the caller gets no reply, and asks again.
   *
   * @param listed those that the handler's database lists as parked. A restore may have left one
   *     without a row in Cassandra, and then there is no reply either
   */
  private void answerWhetherParked(
      AwaitedEvents events, OwedEvents listed, Consumer<HandledAnswer> reply) {
    if (listed.isEmpty() && passedVersions.includeHandled(events)) {
      reply.accept(new HandledAnswer.Handled());
      return;
    }
    int offsetLossesBefore = offsetLosses;
    loop.whenComplete(
        readParked(events),
        (parked, failure) -> {
          if (parked == null || offsetLossesBefore != offsetLosses) {
            LOG.debug("Cannot tell whether {} are parked", events, failure);
          } else if (!parked.isEmpty()) {
            answerForQueue(parked.get(0), reply);
          } else if (listed.isEmpty()) {
            passedVersions.addHandled(events);
            reply.accept(new HandledAnswer.Handled());
          } else {
            answerUnlessLost(listed, reply);
          }
        });
  }

  /**
   * A successor may meet an event again that this instance has parked, and removes its row before
   * it tries the event. So a missing row means "handled" only if there is no successor afterwards.
   */
  private CompletionStage<List<ParkedEvent>> readParked(AwaitedEvents events) {
    boolean hasParked = lastParked != null;
    return rows.ofStream(events.streamId(), events.fromVersion(), events.toVersion())
        .thenCompose(parked ->
            parked.isEmpty() && hasParked
                ? requireOwner.get().thenApply(confirmed -> parked)
                : completedFuture(parked));
  }

  private void answerUnlessLost(OwedEvents listed, Consumer<HandledAnswer> reply) {
    loop.whenComplete(
        local.progress().awaitsRows(listed),
        (mustWait, failure) -> {
          if (Boolean.FALSE.equals(mustWait)) {
            reply.accept(new HandledAnswer.Handled());
          }
        });
  }

  /** Answers "parked" only if the queue needs an operator or a deployment; otherwise "behind". */
  private void answerForQueue(ParkedEvent row, Consumer<HandledAnswer> reply) {
    boolean isUntried = row.attempts() == 0;
    boolean mayWaitBehindAnother = isUntried && local.build().keepsOrder();
    CompletionStage<List<ParkedEvent>> queue =
        mayWaitBehindAnother
            ? rows.ofStream(row.streamId(), 1, row.version())
            : completedFuture(List.of(row));
    queue.thenAccept(found -> answerByFirst(found.stream().findFirst().orElse(row), row, reply));
  }

  /** The first of a stream's parked events holds {@code row} back, so its reason decides. */
  private void answerByFirst(ParkedEvent first, ParkedEvent row, Consumer<HandledAnswer> reply) {
    loop.whenComplete(
        WaitReason.ofFirst(first, local.selection(local.definition())),
        (reason, failure) -> {
          if (reason != null && !WaitReason.endsByItself(reason)) {
            reply.accept(new HandledAnswer.Parked(row.version(), row.error()));
          } else if (ParkedRows.isRetried(first)) {
            String error = local.retries().describe(first);
            reply.accept(new HandledAnswer.Behind(State.RETRYING, error, /* lag= */ null));
          } else {
            reply.accept(new HandledAnswer.Behind(progress.get().state(), row.error(), null));
          }
        });
  }

  private List<Waiter> waiters() {
    return waiting.values().stream().flatMap(List::stream).toList();
  }

  private void readAheadAfter(Duration pause) {
    if (!isReadingAhead && !waiting.isEmpty()) {
      isReadingAhead = true;
      loop.after(pause, this::readAhead);
    }
  }

  private void readAhead() {
    List<Waiter> waiters = waiters();
    if (waiters.isEmpty()) {
      isReadingAhead = false;
      return;
    }
    if (!knowsOffset) {
      answerFromAhead(waiters, /* ahead= */ null);
      return;
    }
    int offsetLossesBefore = offsetLosses;
    loop.whenComplete(
        completedFuture(progress.get().offset()).thenCompose(eventsAfter),
        (found, failure) -> {
          if (failure != null) {
            LOG.debug("Cannot read the events ahead: {}", failure.toString());
          }
          boolean isOutdated = offsetLossesBefore != offsetLosses;
          answerFromAhead(waiters, found == null || isOutdated ? null : found.orElse(null));
        });
  }

  /** Answers those whose events are passed. All are "behind" if the events ahead are unknown. */
  private void answerFromAhead(List<Waiter> waiters, @Nullable EventsAhead ahead) {
    boolean hasAnswered = false;
    for (Waiter waiter : waiters) {
      AwaitedEvents events = waiter.events;
      if (waiter.isDone) {
        continue;
      }
      if (ahead != null && ahead.isPassed(events.streamId(), events.toVersion())) {
        finish(waiter);
        answer(events, waiter.reply);
        hasAnswered = true;
      } else {
        waiter.isKnownAhead = ahead != null;
        replyBehind(waiter, ahead);
      }
    }
    isReadingAhead = false;
    if (knowsOffset && waiters().stream().anyMatch(one -> !one.isKnownAhead)) {
      readAheadAfter(hasAnswered ? PAUSE : local.settings().pollInterval());
    }
  }

  private void replyBehind(Waiter waiter, @Nullable EventsAhead ahead) {
    InstanceProgress now = progress.get();
    if (now.state() != State.UNKNOWN) { // A starting instance has no state to tell yet.
      waiter.reply.accept(
          new HandledAnswer.Behind(now.state(), now.error(), ahead == null ? null : ahead.lag()));
    }
  }

  /**
   * The versions that an instance has passed, of the streams that it met last. An event is passed
   * when it was handled or parked, or when a later event of its stream was.
   */
  private static final class PassedVersions {
    private static final int MAX_STREAMS = HeapShare.of(10_000);

    /** All versions up to {@code to} are passed. None from {@code handledFrom} on is parked. */
    private record Range(long handledFrom, long to) {}

    private final Map<String, Range> ranges = new RecentEntries<>(MAX_STREAMS);

    /**
     * Adds an event. Later deliveries of the same event change nothing. Events between it and those
     * that are known may have been parked before the instance started, so only the next version
     * extends a range.
     */
    void add(String streamId, long version, boolean mayBeParked) {
      Range before = ranges.get(streamId);
      if (before == null || version > before.to) {
        long from = before != null && version == before.to + 1 ? before.handledFrom : version;
        ranges.put(streamId, new Range(mayBeParked ? version + 1 : from, version));
      }
    }

    /** Adds versions that are known to be passed, and of which none is parked. */
    void addHandled(AwaitedEvents events) {
      ranges.putIfAbsent(events.streamId(), new Range(events.fromVersion(), events.toVersion()));
    }

    boolean include(AwaitedEvents events) {
      Range range = ranges.get(events.streamId());
      return range != null && events.toVersion() <= range.to;
    }

    /** Whether all events are passed, and none of them is parked. False if that is not known. */
    boolean includeHandled(AwaitedEvents events) {
      Range range = ranges.get(events.streamId());
      return range != null && range.handledFrom <= events.fromVersion() && include(events);
    }

    void clear() {
      ranges.clear();
    }
  }
}
