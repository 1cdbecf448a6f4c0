// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.failover.ReroutedException;
import io.holdfast.serialization.EventData;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Appends to several streams when a message asks for it, any number of appends at a time. */
final class AppendAllActor {
  private static final AtomicLong ACTOR_NUMBERS = new AtomicLong();

  private static final int TRIES = 3;

  private final Streams streams;
  private final EventStoreSettings settings;
  private final MessageReaders readers;

  private AppendAllActor(Streams streams, EventStoreSettings settings, MessageReaders readers) {
    this.streams = streams;
    this.settings = settings;
    this.readers = readers;
  }

  static ActorRef<AppendAll> start(
      ActorSystem<?> system, Streams streams, EventStoreSettings settings, MessageReaders readers) {
    return system.systemActorOf(
        new AppendAllActor(streams, settings, readers).behavior(),
        "holdfast-append-all-" + ACTOR_NUMBERS.incrementAndGet(),
        Props.empty());
  }

  private Behavior<AppendAll> behavior() {
    return Behaviors.receive((context, given) -> {
      AppendAll append = withWidenedConditions(given);
      Map<String, StreamReply.ToAppend> rejected = rejected(append);
      if (rejected.isEmpty()) {
        sendInTurn(append)
            .whenComplete((replies, failure) ->
                reply(append, failure == null ? replies : unknown(append, failure)));
      } else {
        reply(append, rejected);
      }
      return Behaviors.same();
    });
  }

  private AppendAll withWidenedConditions(AppendAll append) {
    return new AppendAll(
        append.parts().stream()
            .map(part ->
                new AppendAll.Part(
                    part.streamId(), part.events(), readers.widened(part.expectedVersion())))
            .toList(),
        append.replyTo());
  }

  private CompletionStage<Map<String, StreamReply.ToAppend>> sendInTurn(AppendAll append) {
    long bytes =
        append.parts().stream()
            .flatMap(part -> part.events().stream())
            .mapToLong(EventData::sizeInBytes)
            .sum();
    return streams
        .calls()
        .run(bytes, settings.appendTimeout(), () -> send(append, TRIES), why -> toAll(append, why));
  }

  /** Retries a transaction that has given way to a moving stream, and so is not committed. */
  private CompletionStage<Map<String, StreamReply.ToAppend>> send(AppendAll append, int tries) {
    return streams
        .appendAll(append.parts(), UUID.randomUUID(), /* freshIds= */ false, new Call())
        .exceptionallyCompose(failure -> {
          if (!(Stages.unwrap(failure) instanceof ReroutedException moved)) {
            return CompletableFuture.failedFuture(failure);
          }
          return tries > 1
              ? send(append, tries - 1)
              : CompletableFuture.completedFuture(
                  toAll(append, new StreamReply.Unavailable(moved.getMessage() + "; try again")));
        });
  }

  private static void reply(AppendAll append, Map<String, StreamReply.ToAppend> replies) {
    append.replyTo().tell(new AppendAll.Reply(replies));
  }

  /** Rejections of the parts that cannot be sent to a stream. */
  private Map<String, StreamReply.ToAppend> rejected(AppendAll append) {
    StreamLimits limits = settings.limits();
    Map<String, StreamReply.ToAppend> rejected = new HashMap<>();
    for (AppendAll.Part part : append.parts()) {
      limits
          .checkStreamId(part.streamId())
          .or(() -> PendingAppend.checkMessage(limits, part.events(), part.expectedVersion()))
          .or(() -> readers.check(part.events()))
          .ifPresent(problem -> rejected.put(part.streamId(), new StreamReply.Rejected(problem)));
    }
    return rejected;
  }

  private static Map<String, StreamReply.ToAppend> unknown(AppendAll append, Throwable failure) {
    return toAll(
        append,
        new StreamReply.Unknown(
            "the decision is not known: " + Stages.unwrap(failure).getMessage()));
  }

  private static Map<String, StreamReply.ToAppend> toAll(
      AppendAll append, StreamReply.ToAppend reply) {
    Map<String, StreamReply.ToAppend> replies = new HashMap<>();
    append.parts().forEach(part -> replies.put(part.streamId(), reply));
    return replies;
  }
}
