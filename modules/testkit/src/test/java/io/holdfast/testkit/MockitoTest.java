// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that applications have written with Mockito against a release. */
class MockitoTest {
  interface Event {}

  record Booked(String guest) implements Event {}

  private static final class Room implements StreamDecider<String, Boolean, Event> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Event> decide(String guest, Boolean isBooked) {
      if (isBooked) {
        throw new CommandRefusedException("the room is booked");
      }
      return List.of(new Booked(guest));
    }

    @Override
    public Boolean evolve(Boolean isBooked, Event event) {
      return true;
    }
  }

  private static final Booked BOOKED = new Booked("ann");

  private final EventStore real = InMemoryEventStore.of(Booked.class);
  private final EventStore stub = mock(EventStore.class);

  private static TypedStreams<Event> rooms(EventStore store) {
    return new TypedStreams<>(store, "Room", Event.class);
  }

  @BeforeEach
  void bookARoom() {
    await(rooms(real).append("1", BOOKED));
  }

  private static void assertRefusesWithoutAnAppend(EventStore store) {
    assertThat(await(CommandService.of(rooms(store), new Room()).tryHandle("1", "bob")))
        .isInstanceOf(CommandResult.Refused.class);
    verify(store, never()).appendBatch(any());
    verify(store, never()).tryAppend(any(AppendBatchInput.class));
  }

  @Test
  void aSpySeesNoAppendForARefusedCommand() {
    assertRefusesWithoutAnAppend(spy(real));
  }

  @Test
  void aCommandServiceRefusesAMockAndNamesTheStoreInMemory() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CommandService.of(rooms(stub), new Room()))
        .withMessageContaining("InMemoryEventStore");
  }

  @Test
  void typedStreamsReadAndAppendThroughAMock() {
    when(stub.readStream(anyString(), any(), anyLong()))
        .thenAnswer(call -> real.readStream(call.getArgument(0), call.getArgument(1)));

    assertThat(await(rooms(stub).read("1")).version()).isOne();
    var _ = rooms(stub).append("1", BOOKED);

    verify(stub).appendBatch(AppendBatchInput.of("Room|1", List.of(NewEvent.of(BOOKED))));
  }

  @Test
  void aStubbedAppendMayCompleteWithNull() {
    when(stub.appendBatch(any())).thenReturn(completedFuture(null));
    when(stub.tryAppend(any(AppendBatchInput.class))).thenReturn(completedFuture(null));

    assertThat(await(rooms(stub).append("1", 0, BOOKED))).isNull();
    assertThat(await(rooms(stub).tryAppend("1", 0, BOOKED))).isNull();
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // As applications write it.
  private static <T extends Event> T fixture() {
    return (T) BOOKED;
  }

  /** The compiler would choose the overload with a list, or find the call ambiguous. */
  @Test
  void anExplicitTypeSelectsTheAppendOfSingleEvents() {
    AppendBatchResult result = await(rooms(real).append("2", 0, MockitoTest.<Event>fixture()));
    assertThat(result.currentVersion()).isOne();

    TypedStreams<Event> streams = mock();
    when(streams.append(anyString(), any(Event[].class))).thenReturn(completedFuture(result));
    assertThat(await(streams.append("3", BOOKED))).isSameAs(result);
  }
}
