// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.notifications;

import io.holdfast.internal.hints.LogHint;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * Tells the nodes that read the feed that this node's writer log has grown, so that they need not
 * wait for their next poll. A notification (the message {@link LogHint}) may be lost without harm.
 * The receivers are registered with Pekko's receptionist.
 *
 * <p>A reader can use a row only when it is final: it has no entries, or a later row says which of
 * them were acknowledged. So row 7 with new batches causes no notification, but row 8 with their
 * outcomes does.
 *
 * <p>Each notification may cause a read, so they are spaced by 5 ms per receiver: about 200
 * messages per second with up to 20 nodes. With 4 receivers, a row at 0 ms is announced at once,
 * and rows at 3 and 9 ms share a notification at 20 ms.
 */
public final class NotificationSender extends AbstractBehavior<NotificationSender.Message> {
  private static final Duration PAUSE_FOR_EACH_RECEIVER = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /** Rows may be stored after this actor has stopped, so dead letters are not logged. */
  sealed interface Message extends DeadLetterSuppression, NoSerializationVerificationNeeded {}

  /** A log now has its rows below {@code end}. Those below {@code finalTo} are final. */
  record Stored(UUID writer, long end, long finalTo) implements Message {
    static Stored of(UUID writer, LogRow row) {
      long end = row.position() + 1;
      return new Stored(writer, end, row.entries().isEmpty() ? end : row.settledTo());
    }
  }

  private record ReceiversChanged(Receptionist.Listing listing) implements Message {}

  private enum PauseOver implements Message {
    INSTANCE
  }

  private final TimerScheduler<Message> timers;
  private final ServiceKey<LogHint> key;
  private final IntConsumer onReceivers;
  private Set<ActorRef<LogHint>> receivers = Set.of();

  /** The last row that needed a notification, by writer. A journal may replace its writer. */
  private final Map<UUID, Stored> latest = new HashMap<>();

  /** Those of them that the receivers have not been told. */
  private final Map<UUID, Stored> untold = new HashMap<>();

  private long sentNanos = System.nanoTime();

  private NotificationSender(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      ServiceKey<LogHint> key,
      IntConsumer onReceivers) {
    super(context);
    this.timers = timers;
    this.key = key;
    this.onReceivers = onReceivers;
    context
        .getSystem()
        .receptionist()
        .tell(
            Receptionist.subscribe(
                key, context.messageAdapter(Receptionist.Listing.class, ReceiversChanged::new)));
  }

  /**
   * Starts an actor that sends notifications until the journal's actor stops.
   *
   * @param onReceivers gets the number of nodes that want notifications
   * @return must be called with each stored row, and the writer whose log it is in. Thread-safe
   */
  public static BiConsumer<UUID, LogRow> start(
      org.apache.pekko.actor.ActorContext journal, String keyspace, IntConsumer onReceivers) {
    ActorRef<Message> sender = Adapter.spawn(journal, create(keyspace, onReceivers), "hints");
    return (writer, row) -> sender.tell(Stored.of(writer, row));
  }

  static Behavior<Message> create(String keyspace, IntConsumer onReceivers) {
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context ->
            new NotificationSender(context, timers, LogHint.receivers(keyspace), onReceivers)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Stored.class, this::stored)
        .onMessage(ReceiversChanged.class, this::receiversChanged)
        .onMessageEquals(PauseOver.INSTANCE, this::send)
        .build();
  }

  private Behavior<Message> stored(Stored row) {
    Stored before = latest.get(row.writer());
    long finalSoFar = before == null ? LogRow.FIRST_POSITION : before.finalTo();
    if (row.finalTo() <= finalSoFar) {
      return this;
    }
    latest.put(row.writer(), row);
    untold.put(row.writer(), row);
    return send();
  }

  private Behavior<Message> receiversChanged(ReceiversChanged changed) {
    receivers = changed.listing().getServiceInstances(key);
    onReceivers.accept(receivers.size());
    untold.putAll(latest); // A new receiver has missed the earlier ones.
    return send();
  }

  private Behavior<Message> send() {
    if (untold.isEmpty() || receivers.isEmpty()) {
      return this;
    }
    Duration pause = PAUSE_FOR_EACH_RECEIVER.multipliedBy(receivers.size());
    long rest = Math.min(pause.toNanos(), MAX_PAUSE.toNanos()) - (System.nanoTime() - sentNanos);
    if (rest > 0) {
      timers.startSingleTimer(PauseOver.INSTANCE, Duration.ofNanos(rest));
      return this;
    }
    for (Stored row : untold.values()) {
      LogHint hint = new LogHint(row.writer(), row.end());
      receivers.forEach(receiver -> receiver.tell(hint));
    }
    untold.clear();
    sentNanos = System.nanoTime();
    return this;
  }
}
