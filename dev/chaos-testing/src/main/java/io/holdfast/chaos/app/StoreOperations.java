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
    if (operation instanceof Operation.Append append) {
      return append(append, expected(append.expected()), event -> event);
    } else if (operation instanceof Operation.Read read) {
      return store
          .readStream(read.stream(), options(read))
          .thenApply(found -> Outcome.ok(events(found, found.currentVersion())));
    } else if (operation instanceof Operation.GetVersion version) {
      return store
          .getStreamVersion(version.stream(), consistency(version.consistency()))
          .thenApply(found -> Outcome.ok(new Result.Version(found)));
    } else if (operation instanceof Operation.Exists exists) {
      return store
          .streamExists(exists.stream(), consistency(exists.consistency()))
          .thenApply(found -> Outcome.ok(new Result.Existence(found)));
    } else if (operation instanceof Operation.GetInfo info) {
      return store
          .getStreamInfo(info.stream(), consistency(info.consistency()))
          .thenApply(StoreOperations::info);
    } else if (operation instanceof Operation.Truncate truncate) {
      return store
          .truncateStream(truncate.stream(), truncate.before())
          .thenApply(StoreOperations::info);
    } else if (operation instanceof Operation.Delete delete) {
      return store
          .deleteStream(delete.stream(), expected(delete.expected()))
          .thenApply(StoreOperations::info);
    } else if (operation instanceof Operation.Close close) {
      return store
          .closeStream(close.stream(), expected(close.expected()))
          .thenApply(StoreOperations::info);
    } else if (operation instanceof Operation.SetMaxCount limit) {
      return store
          .setStreamMetadata(
              limit.stream(),
              limit.maxCount() == 0
                  ? StreamMetadata.none()
                  : StreamMetadata.none().withMaxCount(limit.maxCount()))
          .thenApply(StoreOperations::info);
    } else if (operation instanceof Operation.AppendAll all) {
      return Transfers.append(store, ids, all);
    } else if (operation instanceof Operation.GetBalance balance) {
      return Transfers.balance(store, balance.stream());
    } else if (operation instanceof Operation.Command command) {
      return sales.handle(command);
    } else if (operation instanceof Operation.ReadLedger read) {
      return sales.ledger(read.stream());
    } else if (operation instanceof Operation.AppendUnless append) {
      return append(
          append,
          ExpectedVersion.noneMatching(query(append.query()), append.after()),
          event -> event.withTags(Set.copyOf(append.tags())));
    } else if (operation instanceof Operation.Find find) {
      return store
          .readStream(find.stream(), ReadStreamOptions.all().matching(query(find.query())))
          .thenApply(found -> Outcome.ok(events(found, found.readTo())));
    } else if (operation instanceof Operation.AwaitHandled awaited) {
      return subscription
          .awaitHandled(awaited.stream(), awaited.version(), PATIENCE)
          .thenApply(handled -> Outcome.ok(new Result.Handled()));
    } else if (operation instanceof Operation.AwaitCaughtUp) {
      return subscription
          .awaitCaughtUp(PATIENCE)
          .thenApply(handled -> Outcome.ok(new Result.Handled()));
    }
    throw new IllegalArgumentException("an event store cannot do " + operation);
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
    if (cause instanceof ConcurrencyException conflict) {
      return new Outcome.Conflict(conflict.actualVersion());
    } else if (cause instanceof RejectedException rejected) {
      return new Outcome.Refused(rejected instanceof StreamClosedException, rejected.toString());
    } else if (cause instanceof NotHandledException notHandled
        && notHandled.reason() == NotHandledException.Reason.NOT_STORED) {
      return new Outcome.Conflict(-1);
    } else if (cause instanceof UnavailableException || cause instanceof NotHandledException) {
      return new Outcome.Unavailable(cause.toString());
    }
    return new Outcome.Unknown(cause.toString());
  }
}
