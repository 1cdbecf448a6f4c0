// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.it.combined.Step.Append;
import io.holdfast.it.combined.Step.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Changes the store and the history alike, and checks the store's answers. */
record Writer(EventStore store, History history) {
  /** Returns the events if they are stored. */
  Optional<AppendBatchResult> append(Append append) {
    AppendBatchInput input = input(append);
    return check(List.of(append), () -> get(store.tryAppend(input)))
            instanceof AppendOutcome.Stored stored
        ? Optional.of(new AppendBatchResult(stored.events(), stored.currentVersion()))
        : Optional.empty();
  }

  void append(Step.Transaction both) {
    AppendToStreams input = AppendToStreams.of(input(both.one()), input(both.other()));
    check(
        List.of(both.one(), both.other()),
        () -> {
          AppendAllOutcome outcome = get(store.tryAppendAll(input));
          return outcome.failure().isPresent()
              ? AppendOutcome.of(outcome.streamFailures().get(0))
              : outcome.orThrow().streams().values().iterator().next();
        });
  }

  private AppendOutcome check(List<Append> appends, Supplier<AppendOutcome> send) {
    Set<Class<?>> refusals = new HashSet<>();
    appends.forEach(append -> refusals.addAll(refusals(append)));
    AppendOutcome outcome = send.get();
    if (!refusals.isEmpty()) {
      assertThat(outcome).isInstanceOfAny(refusals.toArray(Class<?>[]::new));
      return outcome;
    }
    assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class);
    appends.forEach(append -> history.add(history.stream(append.stream()), append.events()));
    if (appends.get(0).isRetried()) {
      assertThat(send.get()).as("the retry").isInstanceOf(AppendOutcome.AlreadyAppended.class);
    }
    return outcome;
  }

  /** The outcomes for which there is a reason; none if the append must be stored. */
  private Set<Class<?>> refusals(Append append) {
    List<History.Entry> kept = history.kept(history.stream(append.stream()));
    Optional<Selection> unwanted = unwanted(append.condition());
    Set<Class<?>> refusals = new HashSet<>();
    if (append.condition() == Step.Condition.WRONG_VERSION
        || (append.condition() == Step.Condition.NO_STREAM && !kept.isEmpty())
        || (unwanted.isPresent() && !history.read(kept, unwanted.get()).isEmpty())) {
      refusals.add(AppendOutcome.Conflict.class);
    }
    if (append.events().stream().anyMatch(history::isErased)) {
      refusals.add(AppendOutcome.Rejected.class);
    }
    return refusals;
  }

  private static Optional<Selection> unwanted(Step.Condition condition) {
    return switch (condition) {
      case NONE_SHIPPED -> Optional.of(Selection.SHIPPED);
      case NONE_RED_PAID -> Optional.of(Selection.RED_PAID);
      default -> Optional.empty();
    };
  }

  private AppendBatchInput input(Append append) {
    String stream = history.stream(append.stream());
    long version = history.version(stream);
    List<NewEvent<?>> events = new ArrayList<>();
    for (Event event : append.events()) {
      events.add(newEvent(stream, version + events.size() + 1, event));
    }
    ExpectedVersion expected =
        switch (append.condition()) {
          case ANY -> ExpectedVersion.any();
          case CURRENT_VERSION -> ExpectedVersion.exactly(version);
          case WRONG_VERSION -> ExpectedVersion.exactly(version + 1);
          case NO_STREAM -> ExpectedVersion.noStream();
          default ->
              ExpectedVersion.noneMatching(unwanted(append.condition()).orElseThrow().query(), 0);
        };
    return AppendBatchInput.of(stream, events).withExpectedVersion(expected);
  }

  private NewEvent<?> newEvent(String stream, long version, Event event) {
    Set<String> tags = new HashSet<>(event.isRed() ? Set.of(Selection.RED) : Set.<String>of());
    event.badParts().forEach(part -> tags.add(ReadModel.badTag(part)));
    String type = event.type().stored;
    return NewEvent.of(type, Orders.payload(type, version, history.subject(event.person())))
        .withId(stream + "@" + version)
        .withTags(tags);
  }

  void truncate(Step.Truncate truncate) {
    String stream = history.stream(truncate.stream());
    long last = Math.max(0, history.version(stream) - truncate.keptEvents());
    get(store.truncateStream(stream, last + 1));
    history.deleteTo(stream, last);
  }

  void delete(Step.Delete delete) {
    String stream = history.stream(delete.stream());
    get(store.deleteStream(stream, ExpectedVersion.any()));
    history.deleteTo(stream, history.version(stream));
  }

  void erase(Step.Erase erase) {
    get(store.subjects().erase(history.subject(erase.person())));
    history.erase(erase.person());
  }
}
