// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WrappingGuideTest {
  static final class UserRequired extends ForwardingEventStore {
    UserRequired(EventStore store) {
      super(store);
    }

    @Override
    public UserRequired withDelegate(EventStore view) {
      return new UserRequired(view);
    }

    @Override
    public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
      for (AppendBatchInput batch : input.batches()) {
        if (batch.events().stream().anyMatch(event -> event.metadata().userId() == null)) {
          throw new RejectedException(batch.streamId(), "each event needs a user");
        }
      }
      return next.send(input);
    }
  }

  @Test
  void standsInTheGuide() {
    Guide.assertStandsIn("guide/wrapping.md", UserRequired.class);
  }

  @Test
  void oneOverrideSeesEveryAppend() {
    EventStore wrapper = new UserRequired(InMemoryEventStore.of());
    var event = AppendEventInput.of("Order|17", "Told", 1);
    var batch = AppendBatchInput.of("Order|17", List.of(event.event()));
    for (EventStore store : List.of(wrapper, wrapper.withTimeout(Patience.LIMIT))) {
      failure(store.append(event), RejectedException.class);
      failure(store.appendBatch(batch), RejectedException.class);
      failure(store.appendAll(AppendToStreams.of(batch)), RejectedException.class);
      assertThat(get(store.tryAppend(event))).isInstanceOf(AppendOutcome.Rejected.class);
      assertThat(get(store.tryAppend(batch))).isInstanceOf(AppendOutcome.Rejected.class);
      assertThat(get(store.tryAppendAll(AppendToStreams.of(batch))).writeStatus())
          .isEqualTo(WriteStatus.NOT_STORED);
      assertThat(store.streams("Order", Object.class).store()).isEqualTo(wrapper);
    }
    var signed = event.event().withMetadata(EventMetadata.empty().withUserId("ann"));
    assertThat(
            get(wrapper.appendBatch(AppendBatchInput.of("Order|17", List.of(signed))))
                .currentVersion())
        .isEqualTo(1);
  }

  @Test
  void forwardsEveryMethodThatTheStoreImplements() {
    assertThat(defaultsOf(ForwardingEventStore.class))
        .containsExactlyInAnyOrderElementsOf(defaultsOf(InMemoryEventStore.of().getClass()));
  }

  private static List<Method> defaultsOf(Class<?> type) {
    return Stream.of(type.getMethods()).filter(Method::isDefault).toList();
  }
}
