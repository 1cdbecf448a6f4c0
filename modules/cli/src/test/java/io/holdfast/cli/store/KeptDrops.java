// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.test.Patience;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.util.List;

/**
 * A parked command that was discarded while its manager was stopped, so that the next build must
 * find out what the operator has meant. It uses only the public API. Release 37a8bd50 wrote its
 * file after an upgrade from a2bd545d, so each process has the id of its build.
 */
record KeptDrops(KeptScene scene) implements KeptPart {
  record Wired() {}

  record Post(String text) {}

  record Posted(String text) {}

  private static final ProcessManager<Void, Void> PAYING =
      ProcessManager.named("Paying")
          .sends(Post.class)
          .on(
              "Wire",
              Wired.class,
              (step, wired) ->
                  step.send(step.processId(), new Post("debit"))
                      .send(step.processId(), new Post("credit"))
                      .send(step.processId(), new Post("notice")))
          .onRefused(Post.class, (step, no) -> step.send(step.processId(), new Post("refund")));

  /** Each credit is parked. */
  private static final class Book implements StreamDecider<Post, Boolean, Posted> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Posted> decide(Post post, Boolean state) {
      if (post.text().equals("credit")) {
        throw new IllegalArgumentException("a bug");
      }
      return List.of(new Posted(post.text()));
    }

    @Override
    public Boolean evolve(Boolean state, Posted event) {
      return state;
    }
  }

  @Override
  public void write() throws Exception {
    try (Application node = scene.start("")) {
      EventStore store = storeOf(node);
      Workflows workflows = run(store);
      DurableSubscription manager = get(workflows.subscription(PAYING.name()).started());
      get(store.streams("Wire", Wired.class).append(scene.commit(), new Wired()));
      await().until(() -> get(manager.parked()).size() == 1);
      get(SubscriptionProbes.of(manager).awaitPassed(Patience.LIMIT));
      get(workflows.stop());
      get(manager.discardParked(get(manager.parked()).getFirst()));
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    try (Application node = scene.start("")) {
      EventStore store = storeOf(node);
      assertThat(posted(store)).containsExactly("debit");
      Workflows workflows = run(store);
      await().until(() -> posted(store).contains("notice"));
      get(workflows.awaitIdle(Patience.LIMIT));
      assertThat(posted(store))
          .as("in a2bd545d, a drop meant that nothing is to be compensated")
          .isEqualTo(
              scene.commit().equals("a2bd545d")
                  ? List.of("debit", "notice")
                  : List.of("debit", "notice", "refund"));
    }
  }

  private static EventStore storeOf(Application node) {
    return EventStore.of(node.system(), WorkflowEvent.class, Wired.class, Post.class, Posted.class);
  }

  private static Workflows run(EventStore store) {
    return Workflows.builder(store)
        .service(Post.class, CommandService.of(store.streams("Book", Posted.class), new Book()))
        .run(PAYING)
        .start();
  }

  private List<String> posted(EventStore store) throws Exception {
    return get(store.streams("Book", Posted.class).read(scene.commit())).payloads().stream()
        .map(Posted::text)
        .toList();
  }
}
