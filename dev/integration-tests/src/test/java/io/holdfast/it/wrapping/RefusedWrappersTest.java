// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.wrapping.Tally.Marked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.workflows.Workflows;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** A wrapper extends {@code ForwardingEventStore}, and sees appends in {@code onAppend}. */
class RefusedWrappersTest {
  private final EventStore store = InMemoryEventStore.of(Marked.class);

  private static class Overriding extends Wrapper.Checking {
    Overriding(EventStore store) {
      super(store, batch -> {}, /* shares= */ true);
    }

    @Override
    public CompletionStage<AppendBatchResult> appendBatch(AppendBatchInput input) {
      return failedFuture(new RejectedException(input.streamId(), "forbidden"));
    }
  }

  private void assertRefused(EventStore wrapper, String... message) {
    for (EventStore given :
        List.of(wrapper, Wrapper.SHARING.around(wrapper), Wrapper.PROXY.around(wrapper))) {
      List<ThrowingCallable> uses =
          List.of(
              () -> new Tally(given),
              () -> new Tally(store).service.withStore(given),
              () -> DurableSubscription.named("all").start(given, event -> completedFuture(null)),
              () -> Workflows.builder(given));
      for (ThrowingCallable use : uses) {
        assertThatIllegalArgumentException().isThrownBy(use).withMessageContainingAll(message);
      }
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> {
          var tallies = new TypedStreams<>(wrapper, "Tally", Marked.class);
          JdbcReadModel.of(new JdbcDataSource(), "all", tallies, (sql, event) -> {}).start();
        })
        .withMessageContainingAll(message);
  }

  @Test
  void refusesAnotherImplementationOfTheInterface() {
    EventStore proxy =
        Wrapper.proxy(EventStore.class, (self, method, all) -> Wrapper.call(store, method, all));

    assertRefused(proxy, proxy.getClass().getName(), "extend ForwardingEventStore", "onAppend");
  }

  @Test
  void refusesASubclassThatOverridesAnAppendMethod() {
    assertRefused(new Overriding(store), "Overriding overrides appendBatch", "onAppend");
    assertRefused(new Overriding(store) {}, "overrides appendBatch");
  }

  /** Their {@code tryAppend} would skip its guard, and its failure could hide a stored append. */
  @Test
  void typedStreamsRefuseSuchASubclass() {
    EventStore wrapper = new Overriding(store);

    for (EventStore given : List.of(wrapper, Wrapper.SHARING.around(wrapper))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> given.streams("Tally", Marked.class))
          .withMessageContainingAll("overrides appendBatch", "onAppend");
    }
  }

  @Test
  void typedStreamsAcceptAnotherImplementationOfTheInterface() {
    EventStore proxy =
        Wrapper.proxy(EventStore.class, (self, method, all) -> Wrapper.call(store, method, all));
    var tallies = Wrapper.SHARING.around(proxy).streams("Tally", Marked.class);

    assertThat(get(tallies.append("1", new Marked(1))).currentVersion()).isEqualTo(1);
  }

  static final class WithOwnAppend extends Wrapper.Checking {
    WithOwnAppend(EventStore store) {
      super(store, batch -> {}, /* shares= */ false);
    }

    public CompletionStage<?> append(Marked event) {
      return streams("Tally", Marked.class).append("1", event);
    }
  }

  @Test
  void acceptsASubclassThatOnlyOverloadsAnAppendMethod() {
    WithOwnAppend wrapper = new WithOwnAppend(store);
    get(wrapper.append(new Marked(1)));

    assertThat(get(new Tally(wrapper).service.handle("Tally|1", new Marked(2))).state())
        .isEqualTo(2);
  }
}
