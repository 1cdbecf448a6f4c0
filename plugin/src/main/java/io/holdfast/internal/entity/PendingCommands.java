// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.internal.attempt.Stamp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a stream's actor: the appends and changes that wait while a write is in flight, in
 * order of arrival. Their number and total size are limited, so that an overloaded stream refuses
 * commands instead of exhausting the heap. Not thread-safe.
 */
final class PendingCommands {
  sealed interface Pending permits PendingAppend, PendingChange {
    int bytes();

    ActorRef<?> replyTo();

    /**
     * The header that makes retries safe. {@code null} if an application's actor sent the command
     * directly.
     */
    @Nullable Stamp stamp();

    /** Sends a reply of the retry protocol. Only for a command that has a stamp. */
    default void answer(AttemptReply reply) {
      replyTo().<Object>unsafeUpcast().tell(reply);
    }

    /** Why the command is invalid; empty if it is valid. */
    Optional<String> problem(StreamLimits limits);

    /** Answers that the command had no effect. */
    void refuse(StreamReply.ToWrite reply);
  }

  private final ArrayDeque<Pending> queue = new ArrayDeque<>(1);

  /**
   * Appends that wait for a search in storage, while others overtake them. The limits count them.
   */
  private final ArrayDeque<Pending> deferred = new ArrayDeque<>(0);

  private final int maxAppends; // Changes count, too.
  private final int maxBytes;
  private final String configSection;
  private long bytes;

  /** Whether the commands have been queued again once already; see {@link #requeue}. */
  private boolean wasRequeued;

  PendingCommands(int maxAppends, int maxBytes, String configSection) {
    this.maxAppends = maxAppends;
    this.maxBytes = maxBytes;
    this.configSection = configSection;
  }

  /** Adds the command, or returns why there is no room. A single command may have any size. */
  Optional<String> offer(Pending command) {
    if (queue.size() + deferred.size() >= maxAppends) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "%,d appends wait in this stream, the limit (%s.max-pending-appends); try again with backoff, or append in batches",
              maxAppends,
              configSection));
    }
    if (bytes > 0 && bytes + command.bytes() > maxBytes) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "appends of %,d bytes wait in this stream, and %,d more are above the limit of %,d (%s.max-pending-bytes); try again with backoff",
              bytes,
              command.bytes(),
              maxBytes,
              configSection));
    }
    queue.add(command);
    bytes += command.bytes();
    return Optional.empty();
  }

  long bytes() {
    return bytes;
  }

  @Nullable Pending peek() {
    return queue.peek();
  }

  @Nullable Pending poll() {
    Pending next = queue.poll();
    if (next != null) {
      bytes -= next.bytes();
    }
    return next;
  }

  /** Whether no command waits, apart from deferred ones. */
  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Sets the first command aside until {@link #resume}, so that later ones overtake it. */
  void defer() {
    deferred.add(queue.remove());
  }

  boolean isDeferring() {
    return !deferred.isEmpty();
  }

  /** Puts the deferred commands back to the head of the queue, in their order. */
  void resume() {
    while (!deferred.isEmpty()) {
      queue.addFirst(deferred.removeLast());
    }
  }

  void addFirst(Pending command) {
    queue.addFirst(command);
    bytes += command.bytes();
  }

  /**
   * Puts commands back at the head of the queue after another node has taken the stream. Two live
   * nodes could take it from each other for ever, so a command without a stamp is refused the
   * second time in a row. A command with a stamp needs no such limit: it ends when its sender stops
   * waiting.
   */
  void requeue(List<Pending> withdrawn, StreamReply.ToWrite refusal) {
    Deque<Pending> lastFirst = new ArrayDeque<>();
    for (Pending command : withdrawn) {
      if (wasRequeued && command.stamp() == null) {
        command.refuse(refusal);
      } else {
        lastFirst.push(command);
      }
    }
    lastFirst.forEach(this::addFirst);
    wasRequeued = !wasRequeued; // After the refusals, new commands get two chances again.
  }

  /** Resets the count of {@link #requeue}, after a request that ended without a takeover. */
  void resetRequeueLimit() {
    wasRequeued = false;
  }

  void drain(Consumer<Pending> consumer) {
    for (Pending next = poll(); next != null; next = poll()) {
      consumer.accept(next);
    }
  }
}
