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
 * Sends the notifications of one journal. Pekko's receptionist tells it which nodes want them; in a
 * system without a cluster, that is this system alone.
 *
 * <p>After a pause, a notification is sent immediately. Rows that follow soon share the next one.
 * The pause grows with the number of receivers, so that a node sends at most some 200 notifications
 * a second, in clusters of up to 20 nodes. Each notification may cause a read, so the number of
 * reads is bounded, too.
 */
public final class HintSender extends AbstractBehavior<HintSender.Message> {
  private static final Duration PAUSE_FOR_EACH_RECEIVER = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /** The last ones may come after the journal has ended. */
  sealed interface Message extends DeadLetterSuppression, NoSerializationVerificationNeeded {}

  /**
   * A row is stored.
   *
   * @param end the position after it
   * @param finalTo rows below this position are final for a reader of this row
   */
  record Stored(UUID writer, long end, long finalTo) implements Message {
    static Stored of(UUID writer, LogRow row) {
      long end = row.position() + 1;
      return new Stored(writer, end, row.entries().isEmpty() ? end : row.settledTo());
    }
  }

  private record Found(Receptionist.Listing listing) implements Message {}

  private enum Due implements Message {
    INSTANCE
  }

  private final TimerScheduler<Message> timers;
  private final ServiceKey<LogHint> key;
  private final IntConsumer onReceivers;
  private Set<ActorRef<LogHint>> receivers = Set.of();

  /** For each log, the last row that made others final. */
  private final Map<UUID, Stored> latest = new HashMap<>();

  /** Those of them that the receivers have not been told. */
  private final Map<UUID, Stored> untold = new HashMap<>();

  private long sentNanos = System.nanoTime();

  private HintSender(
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
                key, context.messageAdapter(Receptionist.Listing.class, Found::new)));
  }

  /**
   * Starts an actor that sends notifications until the journal's actor stops.
   *
   * @param journal of the journal's actor
   * @param onReceivers gets the number of nodes that want notifications
   * @return must be called with each stored row, and the writer whose log it is in. Thread-safe
   */
  public static BiConsumer<UUID, LogRow> start(
      org.apache.pekko.actor.ActorContext journal, String keyspace, IntConsumer onReceivers) {
    ActorRef<Message> sender = Adapter.spawn(journal, create(keyspace, onReceivers), "hints");
    return (writer, row) -> sender.tell(Stored.of(writer, row));
  }

  static Behavior<Message> create(String keyspace, IntConsumer onReceivers) {
    return Behaviors.withTimers(
        timers ->
            Behaviors.setup(
                context ->
                    new HintSender(context, timers, LogHint.receivers(keyspace), onReceivers)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Stored.class, this::stored)
        .onMessage(Found.class, this::found)
        .onMessageEquals(Due.INSTANCE, this::send)
        .build();
  }

  private Behavior<Message> stored(Stored row) {
    Stored before = latest.get(row.writer());
    if (row.finalTo() <= (before == null ? LogRow.FIRST_POSITION : before.finalTo())) {
      return this;
    }
    latest.put(row.writer(), row);
    untold.put(row.writer(), row);
    return send();
  }

  private Behavior<Message> found(Found found) {
    receivers = found.listing().getServiceInstances(key);
    onReceivers.accept(receivers.size());
    untold.putAll(latest);
    return send();
  }

  private Behavior<Message> send() {
    if (untold.isEmpty() || receivers.isEmpty()) {
      return this;
    }
    Duration pause = PAUSE_FOR_EACH_RECEIVER.multipliedBy(receivers.size());
    long rest = Math.min(pause.toNanos(), MAX_PAUSE.toNanos()) - (System.nanoTime() - sentNanos);
    if (rest > 0) {
      timers.startSingleTimer(Due.INSTANCE, Duration.ofNanos(rest));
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
