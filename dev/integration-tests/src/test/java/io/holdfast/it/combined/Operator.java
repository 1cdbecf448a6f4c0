// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.combined.ExpectedModel.Parked;
import io.holdfast.it.combined.History.Entry;
import io.holdfast.test.Patience;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Operates the subscription, and compares its read model with the expected one. */
final class Operator {
  private final Selection selection;
  private final History history;
  private final ReadModel model;
  private final ExpectedModel expected;
  private final Set<ParkedEvent> everListed = new LinkedHashSet<>();
  private Subscriber subscriber;
  private boolean isPaused;

  Operator(Program program, History history, Subscriber subscriber) {
    this.selection = program.selection();
    this.history = history;
    this.subscriber = subscriber;
    this.model = subscriber.model();
    this.expected = new ExpectedModel(program, history);
  }

  void restarted(Subscriber next) {
    subscriber = next;
  }

  private DurableSubscription subscription() {
    return subscriber.subscription();
  }

  /** Waits until the subscription has nothing to do, and compares. */
  void settle() {
    if (isPaused) {
      subscriber.awaitPaused();
    } else {
      subscriber.awaitCaughtUp();
      subscriber.awaitUnparked();
      expected.ahead().forEach(model::passed);
      expected.catchUp(model.isHealed);
      if (!history.erasedSubjects().isEmpty()) {
        get(subscription().awaitCaughtUp(Patience.LIMIT));
        assertThat(model.names())
            .as("the names")
            .doesNotContainAnyElementsOf(history.erasedSubjects());
      }
    }
    assertThat(model.effects().stream().collect(groupingBy(Part::stream)))
        .as("the effects")
        .isEqualTo(expected.effects.stream().collect(groupingBy(Part::stream)));
    model.counts.ifPresent(counts ->
        assertThat(counts.byStream())
            .as("the counts")
            .isEqualTo(expected.effects.stream().collect(groupingBy(Part::stream, counting()))));
    List<ParkedEvent> listed = get(subscription().parked());
    assertThat(listed.stream().map(Parked::of))
        .as("the parked events")
        .containsExactlyInAnyOrderElementsOf(expected.parked);
    everListed.addAll(listed);
  }

  /** Reads the program's own write, which is the last one of the history. */
  void awaitHandled(AppendBatchResult appended) {
    List<Entry> entries = history.from(history.size() - appended.events().size());
    List<Part> parts = history.read(entries, selection);
    if (parts.isEmpty()) {
      return;
    }
    CompletionStage<Void> handled = subscription().awaitHandled(appended, Patience.LIMIT);
    if (isPaused) {
      assertThat(handled).as("awaitHandled during a pause").isNotDone();
    } else if (!model.isHealed
        && entries.stream()
            .anyMatch(one -> ExpectedModel.isBad(one, history.read(one, selection)))) {
      assertThat(failure(handled, NotHandledException.class).reason())
          .isEqualTo(NotHandledException.Reason.PARKED);
    } else {
      get(handled);
      assertThat(model.effects()).as("the effects after awaitHandled").containsAll(parts);
    }
  }

  void pause() {
    get(subscription().pause());
    isPaused = true;
    subscriber.awaitPaused();
  }

  void resume() {
    get(subscription().resume());
    isPaused = false;
  }

  void rescale(int instances) {
    get(subscription().rescale(instances));
    assertThat(get(subscription().status()).instances()).hasSize(instances);
  }

  void rebuild(Step.Rebuild rebuild) {
    pause();
    model.clear();
    model.isHealed = rebuild.isHealed();
    if (model.counts.isEmpty()) {
      get(subscription().reset(FeedOffset.beginning()));
    }
    if (!rebuild.staysPaused()) {
      resume();
    }
    expected.beginAnew();
  }

  void replay(Step.Replay replay) {
    List<ParkedEvent> stale =
        everListed.stream().sorted(Comparator.comparing(Parked::of, Parked.ORDER)).toList();
    boolean wasHealed = model.isHealed;
    CompletableFuture<Void> allCalled = new CompletableFuture<>();
    model.isHealed = replay.isHealed();
    model.replaying = allCalled;
    List<CompletionStage<ReplayedEvents>> calls =
        Stream.generate(() ->
                replay.isStale()
                    ? subscription().replayParked(stale)
                    : subscription().replayParked())
            .limit(replay.calls())
            .toList();
    allCalled.complete(null);
    int handled = calls.stream().mapToInt(call -> get(call).handled()).sum();
    model.replaying = null;
    model.isHealed = wasHealed;
    assertThat(handled).as("the replayed events").isEqualTo(expected.replay(replay.isHealed()));
  }

  void discard(int choice) {
    List<ParkedEvent> listed = get(subscription().parked());
    if (!listed.isEmpty()) {
      ParkedEvent event = listed.get(choice % listed.size());
      get(subscription().discardParked(event));
      expected.parked.remove(Parked.of(event));
    }
  }

  /**
   * Resumes, and runs an action while the handler fails at one of the parts ahead, if there is any.
   */
  void midway(int choice, Runnable meanwhile) {
    List<Part> ahead = history.read(expected.ahead(), selection);
    model.hasMetObstacle = false;
    model.obstacle = ahead.isEmpty() ? null : ahead.get(Math.floorMod(-choice, ahead.size()));
    resume();
    subscriber.awaitObstacle();
    meanwhile.run();
    model.obstacle = null;
    resume();
  }
}
