// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendResult;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.control.SubscriptionControl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A named consumer of the feed of all events that stores its position in Cassandra. The
 * subscription has one or more instances, which run on the nodes of the cluster. Each instance has
 * its own range of slices, and handles the events of that range one after the other, in feed order.
 *
 * <p>Every event that matches the filter is handled at least once, or parked. After a crash or a
 * move to another node, an instance may handle its most recent events again, with the handler of
 * the same node or of another one. The first deliveries of a stream's events are in version order;
 * only with {@link FailurePolicy#parkEvent} may parked events be handled later. With a {@link
 * TransactionalFeedHandler}, each event takes effect exactly once.
 *
 * <p>All methods but {@link #stop} act on the whole subscription, can be called on any node, and
 * have effects that survive restarts. Instances notice a change within {@code
 * holdfast.subscription.poll-interval}, after their handler has finished its current event.
 *
 * <p>Stages of all methods but {@link #awaitHandled} and {@link #awaitCaughtUp} fail, unwrapped,
 * with {@link RejectedException} if the subscription could not be started, as {@link #started}
 * does; with {@link UnavailableException} if nothing was done; and with {@link
 * UnknownOutcomeException} if a change may have been made: in that case, retry it. Thread-safe; no
 * method blocks.
 */
public sealed class DurableSubscription permits ProbedSubscription {
  final SubscriptionControl control;

  DurableSubscription(SubscriptionControl control) {
    this.control = control;
  }

  /**
   * Configures a subscription.
   *
   * @param name the name under which the position is stored, 1–200 characters. Subscriptions with
   *     the same name are the same subscription
   */
  public static DurableSubscriptionBuilder named(String name) {
    return new DurableSubscriptionBuilder(requireNonNull(name, "name"));
  }

  /**
   * Deletes a subscription with its offsets and parked events. Nodes that still run it stop it, and
   * their handlers get up to 30 seconds to finish. A subscription started later under the same name
   * begins from scratch, so remove the subscription from the application first. Succeeds if there
   * is none.
   *
   * @return fails with {@link RejectedException} for a read model in SQL, which {@code
   *     JdbcReadModel.delete} deletes, and during a rename. Fails with {@link
   *     UnknownOutcomeException} otherwise: call it again, even after a crash. Until then, any
   *     start under this name may be refused
   */
  public static CompletionStage<Void> delete(EventStore store, String name) {
    named(name); // Throws if the name is invalid.
    return SubscriptionRegistry.get(Destination.systemOf(store), store)
        .retire(name, /* ledger= */ Optional.empty(), names -> names.delete(name));
  }

  /**
   * Gives a subscription another name, with its offsets, parked events and number of instances.
   * Nodes that run it stop it, as for {@link #delete(EventStore, String)}. Start it under the new
   * name afterwards. A start with the old name is refused until that name is deleted. Succeeds if
   * this rename has already been done, so each node may call it before its start.
   *
   * @return fails with {@link RejectedException} if there is no such subscription, if the new name
   *     is taken, while the number of instances changes, and for a read model in SQL, which {@code
   *     JdbcReadModel.rename} renames. Fails with {@link UnknownOutcomeException} otherwise: call
   *     it again, even after a crash. Until then, any start under either name may be refused
   */
  public static CompletionStage<Void> rename(EventStore store, String from, String to) {
    named(from); // Throws if the name is invalid.
    named(to);
    return SubscriptionRegistry.get(Destination.systemOf(store), store)
        .retire(from, /* ledger= */ Optional.empty(), names -> names.rename(from, to));
  }

  /** The name under which the position is stored. */
  public String name() {
    return control.name();
  }

  /**
   * Completes when this node takes part in the subscription: no instance skips an event that is
   * appended from now on and matches this node's filter, until a deployment replaces the filter.
   *
   * @return this subscription. Fails with {@link RejectedException} if another service uses the
   *     name, if the subscription was started earlier with another number of instances and never
   *     {@linkplain #rescale rescaled}, if it should begin at an offset of another store's feed, or
   *     if {@code holdfast.journal.feed} is off. If Cassandra does not answer, the start is retried
   *     without a timeout
   */
  public CompletionStage<DurableSubscription> started() {
    return control.started(this);
  }

  /**
   * Stops the subscription on this node only. Its instances finish their events, store their
   * offsets, and move to the other nodes. A call of the handler is interrupted after 20 seconds,
   * and abandoned after another 20. Waits fail on this node from then on. Can be called more than
   * once.
   *
   * @return the same as {@link #stopped}
   */
  public CompletionStage<Void> stop() {
    return control.stop();
  }

  /**
   * Completes when this node no longer takes part: after {@link #stop}, a deletion, a rename, a
   * refused start, or the end of the actor system. The name may then be started here again. Never
   * fails.
   */
  public CompletionStage<Void> stopped() {
    return control.stopped();
  }

  /**
   * The status of each instance. Reads the events that each instance has not handled yet, up to
   * 10,000 per instance, to count them.
   */
  public CompletionStage<SubscriptionStatus> status() {
    return control.status();
  }

  /**
   * Completes when the subscription has handled an event that was appended, so that a read model
   * that it keeps contains the event. It does not matter on which node the event is handled, how
   * long ago it was, or whether the instance moves meanwhile. Completes immediately if the event
   * does not match the filter, and soon if it was deleted before it was handled.
   *
   * <p>The events of other streams may not be handled yet. After a {@link #reset}, events must be
   * handled again. Calls on nodes other than the one that made the reset notice it within {@code
   * holdfast.subscription.poll-interval}.
   *
   * @param timeout up to a day
   * @return fails with a {@link NotHandledException}, and with no other exception. The exception
   *     says why: either the timeout has expired (it then reports the instance's lag), or the event
   *     is parked
   */
  public CompletionStage<Void> awaitHandled(AppendResult<?> appended, Duration timeout) {
    return control.awaitHandled(
        List.of(requireNonNull(appended, "appended").event()), requireNonNull(timeout, "timeout"));
  }

  /**
   * Waits like {@link #awaitHandled(AppendResult, Duration)} for all events of a batch that match
   * the filter. Completes immediately if there are none.
   */
  public CompletionStage<Void> awaitHandled(AppendBatchResult appended, Duration timeout) {
    return control.awaitHandled(
        requireNonNull(appended, "appended").events(), requireNonNull(timeout, "timeout"));
  }

  /**
   * Waits like {@link #awaitHandled(AppendResult, Duration)} for all events of a command that match
   * the filter. Completes immediately if there are none, so it does not wait for the earlier events
   * on which the command was decided.
   */
  public CompletionStage<Void> awaitHandled(Decided<?, ?> decided, Duration timeout) {
    return control.awaitHandled(
        requireNonNull(decided, "decided").events(), requireNonNull(timeout, "timeout"));
  }

  /**
   * Waits like {@link #awaitHandled(Decided, Duration)} for the new events of all streams of a
   * transaction, at the same time. If the events of several streams are not handled, the exception
   * names one of these streams.
   */
  public CompletionStage<Void> awaitHandled(Committed committed, Duration timeout) {
    var streams = requireNonNull(committed, "committed").streams().values();
    return Stages.unwrapped(Stages.all(streams, appended -> awaitHandled(appended, timeout)));
  }

  /**
   * Waits like {@link #awaitHandled(AppendResult, Duration)} for a stored event, for example one
   * whose version a client got from an earlier request. Reads the stream's version first, even if
   * the filter excludes the stream.
   *
   * @param streamId the whole id, such as {@code Order|17}, and not the id of an entity
   * @param version from 1; fails with {@link NotHandledException.Reason#NOT_STORED} if it is higher
   *     than the stream's version
   */
  public CompletionStage<Void> awaitHandled(String streamId, long version, Duration timeout) {
    return control.awaitHandled(
        requireNonNull(streamId, "streamId"), version, requireNonNull(timeout, "timeout"));
  }

  /**
   * Completes when the subscription has handled all events that match its filter and were stored
   * when this method was called, wherever its instances run. A parked event counts as handled; see
   * {@link #parked}. The call may also wait for events that are stored after it. If the
   * subscription has {@link DurableSubscriptionBuilder#onErased(ErasureHandler) onErased}, the call
   * also waits until all instances have run that for all earlier erasures.
   *
   * <p>Use it before a rebuilt read model replaces another one, and in tests. For the events of one
   * append, {@link #awaitHandled} costs less.
   *
   * @param timeout up to a day
   * @return fails with a {@link NotHandledException}, and with no other exception. After a timeout
   *     it says how far an instance is behind
   */
  public CompletionStage<Void> awaitCaughtUp(Duration timeout) {
    return control.awaitCaughtUp(requireNonNull(timeout, "timeout"));
  }

  /** Pauses all instances until {@link #resume} is called. A second call has no further effect. */
  public CompletionStage<Void> pause() {
    return control.setPaused(true);
  }

  /**
   * Lets all instances continue where they stopped. It also tells a read model in SQL that the
   * restore of its database has ended.
   */
  public CompletionStage<Void> resume() {
    return control.setPaused(false);
  }

  /**
   * Frees instances and replays from hung handler calls, on all nodes. Within twice {@code
   * holdfast.subscription.poll-interval}, these calls fail as after a {@linkplain
   * DurableSubscriptionBuilder#handlerTimeout timeout}.
   */
  public CompletionStage<Void> interrupt() {
    return control.interrupt();
  }

  /**
   * Declares that a rollback is permanent. Until then, a build that has come back parks the events
   * that only the newer build selects or knows. Now its own filter applies to these events and to
   * later ones: it skips those that it excludes, and only a reset or a rebuild brings them back. A
   * handler of typed streams also skips the types that only the newer build knew.
   *
   * @return fails with a {@link io.holdfast.eventstore.RejectedException} if the subscription is
   *     not waiting for a newer build
   */
  public CompletionStage<Void> acceptRollback() {
    return control.acceptRollback();
  }

  /**
   * Restarts all instances at another position, for example at the beginning to rebuild a read
   * model. The handler must be prepared for this. A paused subscription stays paused. A parked
   * event stays parked until its instance reaches it again. Fails with {@link RejectedException}
   * while the number of instances changes, or if a {@link TransactionalFeedHandler} stores the
   * offset: change the offset there instead, while the subscription is paused. It is also rejected
   * if it might skip events of a process manager.
   */
  public CompletionStage<Void> reset(FeedOffset to) {
    return control.reset(requireNonNull(to, "to"));
  }

  /** Like {@link #reset}, even if a process manager then misses events. */
  public CompletionStage<Void> forceReset(FeedOffset to) {
    return control.forceReset(requireNonNull(to, "to"));
  }

  /**
   * Changes the number of instances. Each instance finishes its current event, and the new ones
   * continue exactly there: no event is lost, each stream stays in order, and parked events stay
   * parked. The change survives crashes. From then on the stored number applies, whichever number a
   * node starts with.
   *
   * @param instances a divisor of 1,024
   * @return completes when the old instances have ended. Fails with {@link RejectedException} while
   *     a change to another number is in progress, or if the filter or {@linkplain
   *     TransactionalFeedHandler#allowsRescaling the handler} does not allow the number. Fails with
   *     {@link UnknownOutcomeException} after a minute; the change continues regardless
   * @throws IllegalArgumentException if the number is not a divisor of 1,024
   */
  public CompletionStage<Void> rescale(int instances) {
    return control.rescale(DurableSubscriptionBuilder.checkedInstances(name(), instances));
  }

  /** The parked events, each once, ordered by instance, stream and version. */
  public CompletionStage<List<ParkedEvent>> parked() {
    return control.parked();
  }

  /**
   * Passes all parked events to this node's handler again, one after the other. Events that it
   * handles are removed, and so are events that are no longer in their streams. The instances
   * continue with other events in the meantime. With {@link FailurePolicy#parkEvent}, the handler
   * must accept an event even if it has handled later ones of the same stream. With the other
   * policies, each stream is replayed in order: an event stays parked, and counts as failed, while
   * an earlier one does. If this method fails, some of the events may have been handled: call it
   * again.
   *
   * <p>One replay runs at a time in the cluster; others wait for up to a minute. An event that its
   * instance will get again, after a reset or a rebuild, is left to the instance and is not
   * counted.
   */
  public CompletionStage<ReplayedEvents> replayParked() {
    return control.replayParked();
  }

  /**
   * Passes some parked events to this node's handler again, in the order of the list. Otherwise
   * like {@link #replayParked()}.
   *
   * @param events from {@link #parked}. Those that are no longer parked are left out, and are not
   *     counted
   */
  public CompletionStage<ReplayedEvents> replayParked(List<ParkedEvent> events) {
    return control.replayParked(List.copyOf(requireNonNull(events, "events")));
  }

  /**
   * Removes a parked event that should not be handled any more. Events that wait behind it are then
   * handled.
   *
   * <p><b>If the event stands for a command of a process manager, the command counts as refused,
   * and {@code onRefused} compensates for it.</b> To prevent that, call {@link #discardParkedAs}
   * with {@link DiscardMeaning#NEVER_MIND}.
   */
  public CompletionStage<Void> discardParked(ParkedEvent event) {
    return discardParkedAs(event, DiscardMeaning.REFUSED);
  }

  /** Like {@link #discardParked}, but says whether a process manager compensates. */
  public CompletionStage<Void> discardParkedAs(ParkedEvent event, DiscardMeaning meaning) {
    return control.discardParked(
        requireNonNull(event, "event"), requireNonNull(meaning, "meaning"));
  }
}
