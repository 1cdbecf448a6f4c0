// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.it.fixtures.TextSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Commands that wait behind one whose decision the test holds up. */
class QueuedCommandsTest {
  private static final String STREAM = "Word|1";

  private final TestClock clock = TestClock.at(Instant.parse("2026-01-01T00:00:00Z"));
  private final EventStore store =
      InMemoryEventStore.builder().serializer(TextSerializer.create()).clock(clock).start();
  private final CompletableFuture<Void> isHeld = new CompletableFuture<>();
  private final CompletableFuture<Void> goOn = new CompletableFuture<>();

  /** A command is one event, and the state is the number of events. */
  private final CommandService<String, Integer, String> service =
      CommandService.of(
          store,
          new StreamDecider<String, Integer, String>() {
            @Override
            public Integer initialState() {
              return 0;
            }

            @Override
            public Integer stateAfterDeletion(long firstVersion) {
              return initialState();
            }

            @Override
            public StatePolicy<Integer> statePolicy() {
              return StatePolicy.immutable();
            }

            @Override
            public List<String> decide(String command, Integer count) {
              clock.advance(Duration.ofMillis(1)); // Events of one append have one timestamp.
              switch (command) {
                case "hold" -> {
                  isHeld.complete(null);
                  get(goOn);
                }
                case "refused" -> throw new CommandRefusedException("at " + count);
                case "bug" -> throw new IllegalStateException("a bug");
                default -> {}
              }
              return List.of(command);
            }

            @Override
            public Integer evolve(Integer count, String event) {
              if (event.equals("unfoldable")) {
                throw new CommandRefusedException("not by decide");
              }
              return count + 1;
            }
          },
          String.class);

  private void hold() {
    new Thread(() -> service.handle(STREAM, "hold")).start();
    get(isHeld);
  }

  @AfterEach
  void release() {
    goOn.complete(null);
  }

  private List<CompletionStage<Decided<Integer, String>>> send(int commands, String command) {
    return IntStream.range(0, commands).mapToObj(i -> service.handle(STREAM, command)).toList();
  }

  private static long appendOf(CompletionStage<Decided<Integer, String>> command) {
    return get(command).events().get(0).timestamp();
  }

  @Test
  void shareAnAppendAndKeepTheirOwnOutcomes() {
    hold();
    var first = service.handle(STREAM, "a");
    var refused = service.tryHandle(STREAM, "refused");
    var bug = service.tryHandle(STREAM, "bug");
    var unfoldable = service.tryHandle(STREAM, "unfoldable");
    var last = service.handle(STREAM, "b");
    release();

    assertThat(get(first).state()).isEqualTo(2);
    assertThat(get(first).version()).isEqualTo(2);
    assertThat(get(refused))
        .isInstanceOfSatisfying(
            CommandResult.Refused.class, value -> assertThat(value.reason()).hasMessage("at 2"));
    failure(bug, IllegalStateException.class);
    failure(unfoldable, CommandRefusedException.class);
    assertThat(get(last).version()).isEqualTo(3);
    assertThat(appendOf(last)).isEqualTo(appendOf(first));
  }

  @Test
  void areDividedIfTheyExceedABatch() {
    hold();
    var large = send(12, "x".repeat(100_000));
    release();
    assertThat(large.stream().map(command -> get(command).version()))
        .containsExactlyElementsOf(IntStream.rangeClosed(2, 13).asLongStream().boxed().toList());
  }

  @Test
  void seeNoEventThatAnEarlierCommandHasPushedOut() {
    get(store.setStreamMetadata(STREAM, StreamMetadata.none().withMaxCount(2)));
    hold();
    var commands = send(4, "a");
    release();
    assertThat(commands.stream().map(command -> get(command).state())).containsExactly(2, 3, 3, 3);
  }

  @Test
  void areRefusedAsOverloadedIfTooManyWait() {
    hold();
    var admitted = send(10_000, "a");
    assertThat(failure(service.handle(STREAM, "a"), OverloadedException.class))
        .hasMessageContainingAll("10,000", STREAM, "backoff");
    assertThat(get(service.handle("Word|2", "a")).version()).isEqualTo(1);
    release();
    assertThat(get(admitted.get(9_999)).version()).isEqualTo(10_001);
  }

  @Test
  void waitNoLongerThanTheirViewAllows() {
    hold();
    var hasty = service.withStore(store.withTimeout(Duration.ofMillis(20))).handle(STREAM, "hasty");
    var patient = service.handle(STREAM, "patient");
    assertThat(failure(hasty, UnavailableException.class)).hasMessageContaining("20 ms");
    release();
    assertThat(get(patient).version()).isEqualTo(2);
  }

  @Test
  void keepTheirTraces() {
    InMemorySpanExporter exporter = InMemorySpanExporter.create();
    SdkTracerProvider provider =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(exporter)).build();
    try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder().setTracerProvider(provider).build()) {
      TracingEventStore traced = TracingEventStore.of(store, sdk);
      List<Span> callers = new ArrayList<>();
      List<CompletionStage<Decided<Integer, String>>> commands = new ArrayList<>();
      hold();
      for (int i = 0; i < 4; i++) {
        callers.add(sdk.getTracer("test").spanBuilder("caller").startSpan());
        Context context = Context.root().with(callers.get(i));
        commands.add(
            i % 2 == 0
                ? service.withStore(traced.within(context)).handle(STREAM, "a")
                : context.wrapSupplier(() -> service.withStore(traced).handle(STREAM, "a")).get());
      }
      release();

      for (int i = 0; i < 4; i++) {
        var appended =
            Span.fromContext(TracingEventStore.contextOf(get(commands.get(i)).events().get(0)));
        assertThat(exporter.getFinishedSpanItems())
            .filteredOn(span -> span.getSpanId().equals(appended.getSpanContext().getSpanId()))
            .map(span -> span.getParentSpanContext())
            .containsExactly(callers.get(i).getSpanContext());
        assertThat(appendOf(commands.get(i))).isEqualTo(appendOf(commands.get(0)));
      }
    }
  }
}
