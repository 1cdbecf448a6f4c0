// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.Attempt;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.internal.attempt.AttemptSender;
import io.holdfast.internal.attempt.AttemptSender.UsableTickets;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.attempt.Ticket;
import io.holdfast.internal.attempt.UnansweredAttempts;
import io.holdfast.internal.attempt.UnresolvedTerms;
import io.holdfast.internal.failover.Failover;
import io.holdfast.internal.failover.Handoffs;
import io.holdfast.internal.failover.OpenRequests.Request;
import io.holdfast.internal.failover.ReroutedException;
import io.holdfast.internal.failover.Route;
import io.holdfast.internal.fitness.Agreement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.scaladsl.AskPattern;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.util.Timeout;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.util.Try;

/**
 * Sends this node's requests to the actors of streams, and delivers their replies. A request goes
 * through Cluster Sharding or, while the stream's node is unreachable, to a stand-in actor on
 * another node. A stage fails if no reply came, or as soon as the stream is known to have moved.
 * Thread-safe.
 *
 * <p>Writes go through {@link #attempt}. Each carries a {@link Ticket}, a token that the stream can
 * invalidate. {@link AttemptSender} obtains the tickets, and keeps each stream's attempts in order.
 *
 * <p>A write that timed out may still be stored later. If a read missed its event meanwhile, the
 * application might append that event again. So before a linearizable {@link #query}, this class
 * invalidates the tickets of such writes, with {@link #resolveUnknownWrites}.
 */
final class StreamRequests {
  /**
   * The options for one attempt of a write.
   *
   * @param events the number of events that it appends
   * @param writes whether it can change the stream by itself; false for a transaction's prepare
   *     request, which needs a commit
   * @param ticket which tickets it may use
   * @param onUncertain gets the attempt's ticket if the attempt may have taken effect, or still may
   * @param probeTimeout the attempt fails if its shard answers no probe for this long; null for no
   *     limit
   * @param late gets a reply that arrives after the attempt was abandoned
   * @param reservedTo in a transaction, is told when the stream is reserved for it, so that the
   *     coordinator can ask the next stream without waiting for the vote
   */
  record Write(
      Call call,
      int events,
      boolean writes,
      UsableTickets ticket,
      Consumer<Ticket> onUncertain,
      @Nullable Duration probeTimeout,
      Consumer<Object> late,
      @Nullable ActorRef<AttemptReply.Reserved> reservedTo) {
    Write(
        Call call, int events, boolean writes, UsableTickets ticket, Consumer<Ticket> onUncertain) {
      this(
          call,
          events,
          writes,
          ticket,
          onUncertain,
          /* probeTimeout= */ null,
          /* late= */ reply -> {},
          /* reservedTo= */ null);
    }
  }

  private enum Dismissed implements DeadLetterSuppression {
    INSTANCE
  }

  private static final long SHORTEST_NANOS = Duration.ofMillis(1).toNanos();

  private final Handoffs handoffs;
  private final StreamAccess access;
  private final Agreement agreement;
  private final Failover failover;
  private final ReplyDelivery replies;
  private final UnresolvedTerms unresolved;
  private final AttemptSender attempts;
  private final Scheduler scheduler;
  private final Clocks clocks;

  /** Limits the concurrent background calls of {@link #resolveUnknownWrites}. */
  private final Semaphore resolutionSlots = new Semaphore(32);

  StreamRequests(
      Handoffs handoffs,
      StreamAccess access,
      Agreement agreement,
      Failover failover,
      ReplyDelivery replies,
      UnresolvedTerms unresolved,
      Duration ticketAge,
      Scheduler scheduler,
      Clocks clocks) {
    this.handoffs = handoffs;
    this.access = access;
    this.agreement = agreement;
    this.failover = failover;
    this.replies = replies;
    this.unresolved = unresolved;
    this.attempts = new AttemptSender(unresolved, ticketAge, clocks.nanoTime());
    this.scheduler = scheduler;
    this.clocks = clocks;
  }

  /** Asks a stream for its state. A linearizable query first resolves writes of unknown outcome. */
  CompletableFuture<SizedQuery.Answer> query(
      String streamId,
      ReadConsistency consistency,
      Duration timeout,
      @Nullable ActorRef<SizedQuery.Answer> previewTo) {
    if (consistency == ReadConsistency.OWNER || !attempts.hasUnresolvedAttempt(streamId)) {
      return askForState(streamId, consistency, timeout, previewTo);
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    return resolveUnknownWrites(streamId, timeout)
        .thenCompose(reply ->
            reply instanceof StreamReply.Appended
                ? askForState(streamId, consistency, timeLeft(deadline), previewTo)
                : completedFuture(SizedQuery.Answer.of(notResolved(reply))));
  }

  private static StreamReply.ToGetInfo notResolved(StreamReply.ToAppend reply) {
    return reply instanceof StreamReply.ToGetInfo refusal
        ? refusal
        : new StreamReply.Unavailable(
            "a write of unknown outcome could not be ended; try again: " + reply);
  }

  private CompletableFuture<SizedQuery.Answer> askForState(
      String streamId,
      ReadConsistency consistency,
      Duration timeout,
      @Nullable ActorRef<SizedQuery.Answer> previewTo) {
    return askOnce(
            streamId,
            replyTo ->
                new SizedQuery(new StreamCommand.GetInfo(consistency, replyTo.narrow()), previewTo),
            timeout)
        .thenApply(reply ->
            reply instanceof SizedQuery.Answer sized
                ? sized
                : SizedQuery.Answer.of((StreamReply.ToGetInfo) reply));
  }

  /** Sends a message that stores nothing, and so needs no ticket. */
  CompletableFuture<Object> askOnce(
      String streamId, Function<ActorRef<Object>, Object> message, Duration timeout) {
    return whenReachable(
        Object.class,
        timeout,
        () -> {
          Request request = failover.requests().open(streamId, failover.routeOf(streamId));
          send(request, () -> askOnRoute(request, message, null, timeout), request::answer);
          return request.reply();
        });
  }

  /**
   * Creates a temporary actor that runs an action for one message, if that arrives in time. Pekko
   * creates such actors only for an ask, so this sends an ask to {@code nobody} and keeps its reply
   * address. Returns null if the actor system has terminated.
   */
  <T> @Nullable ActorRef<T> listener(
      String streamId,
      ActorRef<Object> nobody,
      Duration timeout,
      Class<T> type,
      Consumer<T> action) {
    CompletableFuture<ActorRef<Object>> listener = new CompletableFuture<>();
    try {
      ask(nobody, listener::complete, timeout)
          .foreach(
              message -> {
                if (type.isInstance(message)) {
                  replies.deliver(streamId, () -> action.accept(type.cast(message)));
                }
                return message;
              },
              ExecutionContext.parasitic$.MODULE$);
    } catch (RuntimeException ended) {
      return null;
    }
    return listener.thenApply(ActorRef::<T>narrow).getNow(null);
  }

  /** Ends a {@link #listener} before its timeout. */
  static void dismiss(ActorRef<?> listener) {
    listener.<Object>unsafeUpcast().tell(Dismissed.INSTANCE);
  }

  /** Asks a stream's actor directly, without a ticket. An earlier reply on this route named it. */
  <R extends StreamReply> CompletableFuture<R> tell(
      String streamId,
      Route route,
      ActorRef<StreamCommand> actor,
      Class<R> type,
      Function<ActorRef<R>, StreamCommand> command,
      Duration timeout) {
    Request request = failover.requests().open(streamId, route);
    send(
        request,
        () -> ask(actor, replyTo -> command.apply(replyTo.narrow()), timeout),
        request::answer);
    return request.reply().thenApply(type::cast);
  }

  /**
   * Sends a write as an {@link Attempt}. Resends it whenever the stream replies with a new ticket.
   */
  <R extends StreamReply> CompletableFuture<R> attempt(
      String streamId,
      Class<R> type,
      Function<ActorRef<R>, StreamCommand> command,
      Write write,
      Duration timeout) {
    Optional<String> noRoom = write.writes() ? makeRoom(streamId, timeout) : Optional.empty();
    if (noRoom.isPresent()) {
      return completedFuture(type.cast(new StreamReply.Unavailable(noRoom.get())));
    }
    return whenReachable(
        type,
        timeout,
        () ->
            write
                .call()
                .unlessEnded(() -> begin(streamId, type, command, write, timeout))
                .orElseGet(() -> completedFuture(type.cast(Call.ENDED))));
  }

  private <R extends StreamReply> CompletableFuture<R> begin(
      String streamId,
      Class<R> type,
      Function<ActorRef<R>, StreamCommand> command,
      Write write,
      Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Request request = failover.requests().open(streamId, failover.routeOf(streamId));
    BiConsumer<AttemptSender.Entry, Stamp> sendStamped =
        (sent, stamp) -> {
          Function<ActorRef<Object>, Object> message =
              replyTo -> new Attempt(command.apply(replyTo.narrow()), stamp, write.reservedTo());
          send(
              request,
              () -> askOnRoute(request, message, write.probeTimeout(), timeLeft(deadline)),
              reply -> onReply(request, sent, write, reply));
        };
    UnansweredAttempts earlier = write.call().unanswered(streamId);
    AttemptSender.Entry entry =
        attempts.open(streamId, earlier, write.ticket(), write.writes(), sendStamped);
    if (!entry.wasSent()) {
      // It waits behind earlier attempts, so no ask has started a timer yet.
      clocks.onTimeout(request.reply(), timeout, () -> request.fail(new TimeoutException()));
    }
    if (write.writes()) {
      write.call().onEnd(() -> onCallEnd(request, entry));
    }
    return request
        .reply()
        .thenApply(type::cast)
        .whenComplete((reply, failure) -> recordOutcome(entry, write, reply));
  }

  private static void recordOutcome(
      AttemptSender.Entry entry, Write write, @Nullable StreamReply reply) {
    // Closing remembers an unknown outcome, and lets the stream's next attempts be sent.
    Optional<Ticket> usedTicket = entry.close(reply, write.events());
    boolean isUnanswered = reply == null || reply instanceof StreamReply.Unknown;
    if (isUnanswered || reply instanceof StreamReply.Prepared) {
      usedTicket.ifPresent(write.onUncertain());
    }
  }

  /** The caller has timed out. An attempt that was sent continues; an unsent one is dropped. */
  private static void onCallEnd(Request request, AttemptSender.Entry entry) {
    entry.setOverdue(); // If it was sent, it holds up the stream's later attempts.
    if (!entry.wasSent()) {
      request.answer(Call.ENDED);
    }
  }

  /**
   * Makes sure that none of this node's unanswered writes to the stream can take effect later. It
   * sends an empty append, which invalidates their tickets as any attempt does. The append declares
   * its ids as newly generated, so that the stream loads no ids to look for duplicates.
   */
  private CompletableFuture<StreamReply.ToAppend> resolveUnknownWrites(
      String streamId, Duration timeout) {
    return attempt(
        streamId,
        StreamReply.ToAppend.class,
        replyTo ->
            new StreamCommand.AppendBatch(
                List.of(), ExpectedVersion.any(), /* idsDrawnAt= */ OptionalLong.of(0), replyTo),
        new Write(
            new Call(), /* events= */ 0, /* writes= */ false, UsableTickets.ANY, ticket -> {}),
        timeout);
  }

  /**
   * The node can remember only so many writes of unknown outcome. When it has many, this resolves
   * those of one stream in the background. At the limit, it returns the reason to refuse the write.
   */
  private Optional<String> makeRoom(String streamId, Duration timeout) {
    Optional<String> streamToResolve = unresolved.streamToResolve(streamId);
    if (streamToResolve.isPresent() && resolutionSlots.tryAcquire()) {
      var _ =
          resolveUnknownWrites(streamToResolve.get(), timeout)
              .whenComplete((reply, failure) -> resolutionSlots.release());
    }
    return unresolved.refusal(streamId);
  }

  private static Duration timeLeft(long deadlineNanos) {
    return Duration.ofNanos(Math.max(SHORTEST_NANOS, deadlineNanos - System.nanoTime()));
  }

  private static void onReply(
      Request request, AttemptSender.Entry entry, Write write, Object reply) {
    if (reply instanceof AttemptReply.Returned returned) {
      request.returned(); // Only its ticket was invalid; the request is not lost.
      entry.returned(returned.ticket()); // Sends it again.
    } else if (reply instanceof AttemptReply.Untraceable untraceable) {
      write.call().setUntraceable(); // No retry can make the outcome certain.
      request.answer(new StreamReply.Unknown(untraceable.reason()));
    } else if (reply instanceof AttemptReply.Displaced) {
      request.fail(new ReroutedException(request.streamId()));
    } else if (!request.answer(reply)) {
      write.late().accept(reply);
    }
  }

  /**
   * Sends once this node has joined its cluster and may use the store. Otherwise answers
   * "unavailable".
   */
  private <R> CompletableFuture<R> whenReachable(
      Class<R> type, Duration timeout, Supplier<CompletableFuture<R>> send) {
    if (access.isOpen()) {
      return whenAdmitted(type, timeout, send);
    }
    // A misconfigured node may never find a shard coordinator, so report its own problem first.
    return whenAdmitted(
        type,
        timeout,
        () ->
            access
                .whenOpenOrRefused()
                .thenCompose(whenOpenOrRefused ->
                    access.isOpen()
                        ? whenAdmitted(type, timeout, send)
                        : unavailable(type, access.reason())));
  }

  /**
   * Waits until this node may use the store. A slow start times out like a request, and is retried.
   */
  private <R> CompletableFuture<R> whenAdmitted(
      Class<R> type, Duration timeout, Supplier<CompletableFuture<R>> next) {
    CompletableFuture<Void> allowed = agreement.toSend().toCompletableFuture();
    if (allowed.isDone() && !allowed.isCompletedExceptionally()) {
      return next.get();
    }
    CompletableFuture<Optional<Throwable>> refusal =
        allowed.handle((done, failure) -> Optional.ofNullable(failure).map(Stages::unwrap));
    return access
        .untilEnd(Stages.limited(timeout, refusal, SharedThreads.workers()))
        .thenComposeAsync(
            cause ->
                cause.isEmpty()
                    ? next.get()
                    : unavailable(type, String.valueOf(cause.get().getMessage())),
            SharedThreads.workers());
  }

  private static <R> CompletableFuture<R> unavailable(Class<R> type, String reason) {
    return completedFuture(type.cast(new StreamReply.Unavailable(reason)));
  }

  /** Asks through Cluster Sharding, or asks a stand-in. {@link Handoffs} notices moving shards. */
  private Future<Object> askOnRoute(
      Request request,
      Function<ActorRef<Object>, Object> message,
      @Nullable Duration probeTimeout,
      Duration timeout) {
    Function<ActorRef<Object>, ShardingEnvelope<Object>> envelope =
        replyTo -> new ShardingEnvelope<>(request.streamId(), message.apply(replyTo));
    return request.route().equals(Route.SHARDING)
        ? ask(handoffs.regionFor(request, probeTimeout), envelope, timeout)
        : ask(
            failover.diversion(),
            replyTo -> new Failover.Diverted(request.route(), envelope.apply(replyTo)),
            timeout);
  }

  /**
   * The Scala future is not converted to a stage. Scala's converters run each callback on a pool,
   * which has a single thread on a small machine.
   */
  private <M> Future<Object> ask(
      RecipientRef<M> actor, Function<ActorRef<Object>, M> message, Duration timeout) {
    return new AskPattern.Askable<>(actor)
        .<Object>ask(message::apply, Timeout.create(timeout), scheduler);
  }

  /** Starts an ask. Replies are delivered in order per stream, and never on the caller's thread. */
  private void send(Request request, Supplier<Future<Object>> question, Consumer<Object> onReply) {
    Future<Object> asked;
    try {
      asked = question.get();
    } catch (RuntimeException ended) {
      // The actor system's scheduler has stopped.
      StreamReply refusal = new StreamReply.Unavailable(String.valueOf(ended.getMessage()));
      SharedThreads.workers().execute(() -> request.answer(refusal));
      return;
    }
    asked.onComplete(
        (Try<Object> result) -> {
          replies.deliver(
              request.streamId(),
              () -> {
                if (result.isSuccess()) {
                  onReply.accept(result.get());
                } else {
                  handoffs.fail(request, result.failed().get()); // May mark it as rerouted.
                }
              });
          return null;
        },
        ExecutionContext.parasitic$.MODULE$);
  }
}
