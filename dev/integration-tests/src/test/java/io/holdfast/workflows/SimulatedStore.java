// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.it.fixtures.TestProxies;
import java.lang.reflect.InvocationHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One node's way to a store in memory. A simulation acts before and after each call. */
final class SimulatedStore {
  /** Ends a node, at any point of a call. */
  static final class Crash extends UnavailableException {
    private static final long serialVersionUID = 1L;

    Crash() {
      super("*", "the node has crashed");
    }
  }

  /** A bug, planted as a change of what the production classes ask of the store, or are told. */
  enum Bug {
    NONE,
    TRUNCATES_TOO_FAR,
    LOSES_RETRIES,
    MISSES_GROWN_SLOTS,
    FIRES_EARLY,
    FORGETS_COMMAND_IDS,
    LEAVES_NO_TRACE_OF_IGNORED_INPUTS,
    ACCEPTS_WITHOUT_THE_PROCESS,
    OVERTAKES_THE_LAG,
    OVERTAKES_PARKED_EVENTS,
    LOSES_CHORES,
    FORGETS_POSITIONS,
    FORGETS_OFFERS,
    SKIPS_LOST_STEPS,
    SKIPS_LOST_DEADLINES,
    FORGETS_TIMED_REFUSALS,
    EVENTS_OVERTAKE_DEADLINES,
    OUTAGES_DELAY_CHAINS,
    EVENTS_WAIT_FOR_LATER_COMMANDS
  }

  private final EventStore store;
  private final Bug bug;
  private final BooleanSupplier crashes;
  private final Consumer<StreamDomainEvent<?>> stored;
  private boolean hasCrashed;

  /**
   * @param crashes is asked before and after each call, and may let other nodes run meanwhile
   */
  SimulatedStore(
      EventStore store, Bug bug, BooleanSupplier crashes, Consumer<StreamDomainEvent<?>> stored) {
    this.store = store;
    this.bug = bug;
    this.crashes = crashes;
    this.stored = stored;
  }

  EventStore view() {
    return TestProxies.of(
        store,
        (proxy, method, arguments) -> {
          if (method.getName().equals("streams")) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          } else if (!method.getReturnType().equals(CompletionStage.class)) {
            return method.invoke(store, arguments);
          } else if (hasCrashed()) {
            return failedFuture(new Crash());
          }
          if (method.getName().equals("truncateStream") && bug == Bug.TRUNCATES_TOO_FAR) {
            arguments[1] = (Long) arguments[1] + 1;
          }
          arguments[0] = withBug(arguments[0]);
          CompletionStage<?> result = (CompletionStage<?>) method.invoke(store, arguments);
          result.thenAccept(this::observe);
          return hasCrashed() ? failedFuture(new Crash()) : result;
        });
  }

  private boolean hasCrashed() {
    hasCrashed = hasCrashed || crashes.getAsBoolean();
    return hasCrashed;
  }

  private void observe(Object result) {
    if (result instanceof AppendBatchResult batch) {
      batch.events().forEach(stored);
    } else if (result instanceof Map<?, ?> batches) {
      new TreeMap<>(batches).values().forEach(this::observe);
    }
  }

  private Object withBug(Object input) {
    if (input instanceof AppendToStreams all) {
      List<AppendBatchInput> batches = new ArrayList<>();
      for (AppendBatchInput given : all.batches()) {
        var batch =
            new AppendBatchInput(
                given.streamId(),
                given.events().stream().<NewEvent<?>>map(this::withWrongLag).toList(),
                given.expectedVersion());
        boolean isUnchecked =
            bug == Bug.ACCEPTS_WITHOUT_THE_PROCESS && batch.streamId().contains(".process|");
        batches.add(isUnchecked ? batch.withExpectedVersion(ExpectedVersion.any()) : batch);
      }
      return new AppendToStreams(batches, all.checks());
    } else if (input instanceof AppendBatchInput batch) {
      List<NewEvent<?>> events =
          batch.events().stream().<NewEvent<?>>flatMap(this::withBug).toList();
      if (bug == Bug.FORGETS_TIMED_REFUSALS
          && events.size() == 1
          && events.get(0).payload() instanceof WorkflowEvent.ProcessCommandAnswered) {
        events = List.of(NewEvent.of(new WorkflowEvent.ProcessCommandAnswered("lost", false)));
      }
      return new AppendBatchInput(batch.streamId(), events, batch.expectedVersion());
    }
    return input;
  }

  private NewEvent<?> withWrongLag(NewEvent<?> event) {
    return switch (bug) {
      case OUTAGES_DELAY_CHAINS ->
          event.withMetadata(event.metadata().with("deliveryLagMillis", 0));
      case EVENTS_WAIT_FOR_LATER_COMMANDS ->
          event.withMetadata(event.metadata().with("deliveryLagMillis", Integer.MAX_VALUE));
      default -> event;
    };
  }

  private Stream<NewEvent<?>> withBug(NewEvent<?> event) {
    if (event.payload() instanceof WorkflowEvent.DeadlineQueued deadline) {
      if (bug == Bug.LOSES_RETRIES && deadline.failures() > 0) {
        return Stream.empty();
      } else if (bug == Bug.LOSES_CHORES && TimingWheel.isChore(deadline)) {
        return Stream.empty();
      }
    }
    if (bug == Bug.FORGETS_OFFERS && event.metadata().entries().containsKey("offers")) {
      return Stream.empty();
    }
    boolean losesId =
        event.payload() instanceof Simulation.Noted
            ? bug == Bug.FORGETS_COMMAND_IDS
            : event.payload() instanceof WorkflowEvent.ProcessInputIgnored
                && bug == Bug.LEAVES_NO_TRACE_OF_IGNORED_INPUTS;
    return Stream.of(losesId ? event.withTags(Set.of()) : event);
  }
}
