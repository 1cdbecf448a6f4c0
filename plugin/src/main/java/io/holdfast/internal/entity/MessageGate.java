// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.pekko.PluginActors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.jspecify.annotations.Nullable;

/**
 * Guards the messages that an application sends directly to streams' actors, without the event
 * store's API. It rejects invalid appends, and forwards all other messages to the shard region in
 * order. Thread-safe.
 *
 * <p>A node may send only if its settings agree with those of its cluster, which {@link Agreement}
 * checks. Otherwise messages are answered as unavailable. Until the node has joined, they are
 * buffered here, because the region would deliver them without that check.
 */
final class MessageGate {
  private static final Duration JOIN_POLL = Duration.ofMillis(50);

  private final Cluster cluster;
  private final Agreement agreement;
  private final ActorRef region;
  private final StreamLimits limits;
  private final MessageReaders readers;
  private final int maxWaiting;

  @GuardedBy("this")
  private final List<ShardingEnvelope<?>> waiting = new ArrayList<>();

  private MessageGate(
      ActorSystem<?> system,
      Agreement agreement,
      ActorRef region,
      StreamLimits limits,
      MessageReaders readers) {
    this.cluster = Cluster.get(system);
    this.agreement = agreement;
    this.region = region;
    this.limits = limits;
    this.readers = readers;
    this.maxWaiting = system.settings().config().getInt("pekko.cluster.sharding.buffer-size");
  }

  /**
   * A reference to use instead of the region. It has no mailbox, so a later call of the event store
   * cannot overtake a message.
   */
  static ActorRef before(
      ActorRef region,
      ActorSystem<?> system,
      Agreement agreement,
      StreamLimits limits,
      MessageReaders readers) {
    MessageGate gate = new MessageGate(system, agreement, region, limits, readers);
    return PluginActors.callback(region, message -> gate.check((ShardingEnvelope<?>) message));
  }

  private void check(ShardingEnvelope<?> given) {
    var envelope = new ShardingEnvelope<>(given.entityId(), withWidenedCondition(given.message()));
    if (!rejectIfInvalid(envelope)) {
      pass(envelope);
    }
  }

  private Object withWidenedCondition(Object message) {
    return switch (message) {
      case StreamCommand.Append(var event, var condition, var idsDrawnAt, var replyTo) ->
          new StreamCommand.Append(event, readers.widened(condition), idsDrawnAt, replyTo);
      case StreamCommand.AppendBatch(var events, var condition, var idsDrawnAt, var replyTo) ->
          new StreamCommand.AppendBatch(events, readers.widened(condition), idsDrawnAt, replyTo);
      default -> message;
    };
  }

  /**
   * Validates an append on the sender's node. Only this node has the sender's serializers, and
   * remoting would silently drop an append that is too large or not valid Unicode.
   */
  private boolean rejectIfInvalid(ShardingEnvelope<?> envelope) {
    PendingAppend append;
    if (envelope.message() instanceof StreamCommand.Append one) {
      append = PendingAppend.of(one, /* stamp= */ null);
    } else if (envelope.message() instanceof StreamCommand.AppendBatch batch) {
      append = PendingAppend.of(batch, /* stamp= */ null);
    } else {
      return false;
    }
    Optional<String> problem =
        limits
            .checkStreamId(envelope.entityId())
            .or(() -> append.problem(limits))
            .or(() -> readers.check(append.events()));
    problem.map(StreamReply.Rejected::new).ifPresent(append::refuse);
    return problem.isPresent();
  }

  private synchronized void pass(ShardingEnvelope<?> envelope) {
    if (waiting.size() > maxWaiting) {
      refuse(
          envelope.message(),
          "this node is still starting, and more than %s messages wait (pekko.cluster.sharding.buffer-size); try again"
              .formatted(maxWaiting));
      return;
    }
    waiting.add(envelope);
    if (waiting.size() == 1) { // Otherwise a check is pending, and will release this message, too.
      releaseWhenChecked();
    }
  }

  /** Waits until the node has joined and its settings are checked. Then forwards or refuses all. */
  private void releaseWhenChecked() {
    if (cluster.state().members().isEmpty() && !cluster.isTerminated()) {
      Stages.after(JOIN_POLL).thenRun(this::releaseWhenChecked);
    } else {
      agreement.toSend().whenComplete((allowed, refusal) -> release(refusal));
    }
  }

  private synchronized void release(@Nullable Throwable refusal) {
    List<ShardingEnvelope<?>> released = List.copyOf(waiting);
    waiting.clear(); // A refusal may make its receiver send again, on this thread.
    for (ShardingEnvelope<?> envelope : released) {
      if (refusal == null) {
        region.tell(envelope, ActorRef.noSender());
      } else {
        refuse(envelope.message(), String.valueOf(Stages.unwrap(refusal).getMessage()));
      }
    }
  }

  private static void refuse(Object message, String reason) {
    callerOf(message).ifPresent(caller -> caller.tell(new StreamReply.Unavailable(reason)));
  }

  private static Optional<org.apache.pekko.actor.typed.ActorRef<StreamReply.Unavailable>> callerOf(
      Object message) {
    return switch (message) {
      case StreamCommand.Append command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.AppendBatch command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.Prepare command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.EndTransaction command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.Change command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.Read command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.GetVersion command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.Exists command -> Optional.of(command.replyTo().narrow());
      case StreamCommand.GetInfo command -> Optional.of(command.replyTo().narrow());
      default -> Optional.empty();
    };
  }
}
