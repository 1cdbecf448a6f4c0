// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Operations of a history, on an event store and its durable subscription. */
final class StoreOperations {
  private static final String NOTED = "Noted";

  /** How long a client waits for the subscription: less than it waits for an answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final EventStore store;
  private final DrawnIds ids;
  private final DurableSubscription subscription;
  private final Sales sales;

  /**
   * On one store.
   *
   * @param ids that from which the store draws ids
   */
  StoreOperations(EventStore store, DrawnIds ids, DurableSubscription subscription) {
    this.store = store;
    this.ids = ids;
    this.subscription = subscription;
    this.sales = new Sales(store);
  }

  /** Never fails. */
  CompletionStage<Outcome> perform(Operation operation) {
    return start(operation).exceptionally(StoreOperations::failed);
  }

  private CompletionStage<Outcome> start(Operation operation) {
    return switch (operation) {
      case Operation.Append append -> append(append, expected(append.expected()), event -> event);
      case Operation.Read read ->
          store
              .readStream(read.stream(), options(read))
              .thenApply(found -> Outcome.ok(events(found, found.currentVersion())));
      case Operation.GetVersion version ->
          store
              .getStreamVersion(version.stream(), consistency(version.consistency()))
              .thenApply(found -> Outcome.ok(new Result.Version(found)));
      case Operation.Exists exists ->
          store
              .streamExists(exists.stream(), consistency(exists.consistency()))
              .thenApply(found -> Outcome.ok(new Result.Existence(found)));
      case Operation.GetInfo info ->
          store
              .getStreamInfo(info.stream(), consistency(info.consistency()))
              .thenApply(StoreOperations::info);
      case Operation.Truncate truncate ->
          store
              .truncateStream(truncate.stream(), truncate.before())
              .thenApply(StoreOperations::info);
      case Operation.Delete delete ->
          store
              .deleteStream(delete.stream(), expected(delete.expected()))
              .thenApply(StoreOperations::info);
      case Operation.Close close ->
          store
              .closeStream(close.stream(), expected(close.expected()))
              .thenApply(StoreOperations::info);
      case Operation.SetMaxCount limit ->
          store
              .setStreamMetadata(
                  limit.stream(),
                  limit.maxCount() == 0
                      ? StreamMetadata.none()
                      : StreamMetadata.none().withMaxCount(limit.maxCount()))
              .thenApply(StoreOperations::info);
      case Operation.AppendAll all -> Transfers.append(store, ids, all);
      case Operation.GetBalance balance -> Transfers.balance(store, balance.stream());
      case Operation.Command command -> sales.handle(command);
      case Operation.ReadLedger read -> sales.ledger(read.stream());
      case Operation.AppendUnless append ->
          append(
              append,
              ExpectedVersion.noneMatching(query(append.query()), append.after()),
              event -> event.withTags(Set.copyOf(append.tags())));
      case Operation.Find find ->
          store
              .readStream(find.stream(), ReadStreamOptions.all().matching(query(find.query())))
              .thenApply(found -> Outcome.ok(events(found, found.readTo())));
      case Operation.AwaitHandled awaited ->
          subscription
              .awaitHandled(awaited.stream(), awaited.version(), PATIENCE)
              .thenApply(handled -> Outcome.ok(new Result.Handled()));
      case Operation.AwaitCaughtUp _ ->
          subscription
              .awaitCaughtUp(PATIENCE)
              .thenApply(handled -> Outcome.ok(new Result.Handled()));
      default -> throw new IllegalArgumentException("an event store cannot do " + operation);
    };
  }

  private CompletionStage<Outcome> append(
      Operation.Adding append,
      ExpectedVersion expected,
      UnaryOperator<NewEvent<String>> described) {
    AppendBatchInput input =
        AppendBatchInput.of(
                append.stream(),
                append.ids().stream()
                    .map(id -> described.apply(DrawnIds.withId(NewEvent.of(NOTED, text(id)), id)))
                    .toList())
            .withExpectedVersion(expected);
    return ids.during(append.ids(), () -> store.tryAppend(input))
        .thenApply(outcome ->
            outcome instanceof AppendOutcome.Stored stored
                ? appended(stored)
                : failed(outcome.failure().orElseThrow()));
  }

  private static EventQuery query(List<List<String>> anyOf) {
    return anyOf.stream()
        .map(tags -> EventQuery.tags(tags.toArray(String[]::new)))
        .reduce(EventQuery::or)
        .orElseThrow();
  }

  private static Result events(ReadStreamResult found, long version) {
    return new Result.Events(
        version,
        found.continueFrom().orElse(0),
        found.events().stream().map(StoreOperations::seen).toList());
  }

  /** An event as the history has it. If its payload is not its own, it counts as another event. */
  static Event seen(StreamDomainEvent<?> event) {
    Object payload = event.payload() instanceof JsonNode json ? json.asText() : event.payload();
    boolean isWhole = !event.type().equals(NOTED) || payload.equals(text(event.id()));
    return new Event(event.version(), isWhole ? event.id() : event.id() + " with " + payload);
  }

  private static String text(String id) {
    return "text of " + id;
  }

  private static Outcome appended(AppendOutcome.Stored stored) {
    int count = stored.events().size();
    long last = count == 0 ? stored.currentVersion() : stored.events().get(count - 1).version();
    return Outcome.ok(
        new Result.Appended(
            last - count + 1, last, stored instanceof AppendOutcome.AlreadyAppended));
  }

  private static Outcome info(StreamInfo info) {
    return Outcome.ok(
        new Result.Info(
            info.version(),
            info.firstVersion(),
            info.closed(),
            info.metadata().maxCount().orElse(0)));
  }

  private static ReadStreamOptions options(Operation.Read read) {
    ReadStreamOptions options =
        ReadStreamOptions.all()
            .fromVersion(read.from())
            .toVersion(read.to())
            .consistency(consistency(read.consistency()));
    ReadStreamOptions limited = read.limit() == 0 ? options : options.limit(read.limit());
    return read.reverse() ? limited.reversed() : limited;
  }

  private static ReadConsistency consistency(Consistency consistency) {
    return consistency == Consistency.OWNER ? ReadConsistency.OWNER : ReadConsistency.LINEARIZABLE;
  }

  static ExpectedVersion expected(Expected expected) {
    return switch (expected.kind()) {
      case ANY -> ExpectedVersion.any();
      case NO_STREAM -> ExpectedVersion.noStream();
      case STREAM_EXISTS -> ExpectedVersion.streamExists();
      case EXACTLY -> ExpectedVersion.exactly(expected.version());
    };
  }

  /** Also of a failure that should not be: it is unknown what it has done. */
  static Outcome failed(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return switch (cause) {
      case ConcurrencyException conflict -> new Outcome.Conflict(conflict.actualVersion());
      case RejectedException rejected ->
          new Outcome.Refused(rejected instanceof StreamClosedException, rejected.toString());
      case NotHandledException notHandled
          when notHandled.reason() == NotHandledException.Reason.NOT_STORED ->
          new Outcome.Conflict(-1);
      case UnavailableException _, NotHandledException _ ->
          new Outcome.Unavailable(cause.toString());
      default -> new Outcome.Unknown(cause.toString());
    };
  }
}
