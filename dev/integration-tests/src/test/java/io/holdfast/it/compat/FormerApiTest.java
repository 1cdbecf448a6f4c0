// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.compat;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandHandler;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.entity.StreamEntitySettings;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.compat.FormerDecorator;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Programs that were written against release 7e87b16. */
@SuppressWarnings("deprecation")
class FormerApiTest {
  record Added(int amount) {}

  private static final class Sum implements Decider<Integer, Integer, Added> {
    final List<Integer> decidedOn = new ArrayList<>();

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public List<Added> decide(Integer amount, Integer sum) {
      decidedOn.add(sum);
      return List.of(new Added(amount));
    }

    @Override
    public Integer evolve(Integer sum, Added event) {
      return sum + event.amount();
    }
  }

  private final EventStore store =
      InMemoryEventStore.builder(
              StreamEntitySettings.of(
                  ConfigFactory.parseString("holdfast.event-store.max-read-events = 2")
                      .withFallback(ConfigFactory.load())))
          .serializer(JsonEventSerializer.of(Added.class))
          .start();

  private void add(int... amounts) {
    for (int amount : amounts) {
      get(store.append(AppendEventInput.of("sum", new Added(amount))));
    }
  }

  @Test
  void aCommandHandlerNeverDecidesOnARememberedState() {
    Sum sum = new Sum();
    CommandHandler<Integer, Integer, Added> handler =
        CommandHandler.of(store, sum, Added.class).withMaxAttempts(1);
    get(handler.handle("sum", 1));
    add(10);
    EventMetadata metadata = EventMetadata.empty().withCorrelationId("c");

    Decided<Integer, Added> decided = get(handler.handle("sum", 100, metadata));

    assertThat(sum.decidedOn).containsExactly(0, 11);
    assertThat(decided.state()).isEqualTo(111);
    assertThat(decided.events().get(0).metadata()).isEqualTo(metadata);
  }

  @Test
  void decidersReadAllPagesOfATruncatedStreamThroughADecorator() {
    EventStore decorator = new FormerDecorator(store);
    assertThat(get(decorator.readStream("sum")).stream().exists()).isFalse();
    CommandHandler<Integer, Integer, Added> handler =
        CommandHandler.of(decorator, new Sum(), Added.class).withMaxAttempts(1);
    assertThat(get(handler.handle("sum", 1)).state()).isEqualTo(1);
    add(2, 4, 8, 16, 32);
    get(store.truncateStream("sum", 2));

    assertThat(get(handler.handle("sum", 64)).state()).isEqualTo(126);

    CommandService<Integer, Integer, Added> service =
        CommandService.of(decorator, new Sum(), Added.class);
    assertThat(get(service.handle("sum", 128)).state()).isEqualTo(254);
    get(store.deleteStream("sum"));
    assertThat(get(service.handle("sum", 5)).state()).isEqualTo(5);
  }

  @Test
  void aDecoratorRefusesWhatItDoesNotImplement() {
    EventStore decorator = new FormerDecorator(store);
    AppendToStreams input =
        AppendToStreams.of(AppendBatchInput.of("sum", List.of(NewEvent.of(new Added(1)))));

    assertThat(failure(decorator.appendAll(input), RejectedException.class))
        .hasMessageContainingAll("FormerDecorator", "EventStore.appendAll");
    assertThatThrownBy(get(decorator.tryAppendAll(input))::orThrow)
        .isInstanceOf(RejectedException.class);
    failure(decorator.ready(), RejectedException.class);
    failure(decorator.findOffset(FeedOffset.now()), RejectedException.class);
    assertThatThrownBy(() -> decorator.withTimeout(Duration.ofSeconds(1)))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(decorator::subjects).isInstanceOf(IllegalStateException.class);
    assertThat(get(decorator.readSnapshot(get(store.getStreamInfo("sum")), "state", 1))).isEmpty();
  }

  @Test
  void formerConstructorsMeanTheSame() {
    add(1, 2);
    NewEvent<Added> event = new NewEvent<>("id", "Added", new Added(3), EventMetadata.empty());
    get(
        store.appendBatch(
            AppendBatchInput.of("sum", List.of(event))
                .withExpectedVersion(new ExpectedVersion.Exactly(2))));
    ReadStreamOptions backwards =
        new ReadStreamOptions(1, 3, OptionalInt.empty(), true, ReadConsistency.OWNER);

    ReadStreamResult read = get(new FormerDecorator(store).readStream("sum", backwards));

    assertThat(read.events().get(0).id()).isEqualTo("id");
    assertThat(read.continueFrom()).hasValue(1);
    assertThat(read.readTo()).isEqualTo(3);
    assertThat(FeedEvent.sharing(FeedOffset.beginning(), read.events()))
        .extracting(FeedEvent::last)
        .containsExactly(false, true);
  }

  @Test
  void anOffsetReturnsWhatItWasMadeOf() {
    Instant time = Instant.parse("2026-01-02T03:04:05.678Z");
    assertThat(FeedOffset.parse(FeedOffset.since(time).toString()).since()).hasValue(time);
    assertThat(FeedOffset.now().since()).isEmpty();
    assertThat(FeedOffset.inSingleLog(7).positionInSingleLog()).hasValue(7);
    assertThat(FeedOffset.now().positionInSingleLog()).isEmpty();
  }
}
