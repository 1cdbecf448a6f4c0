// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.internal.Stages;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Three command services share a stream in memory. A seed picks the commands, the order in which
 * the store serves the services' appends and reads, its faults, deletions and restarts. A list of
 * the stored commands is the model, against which every append and every reply is checked. The
 * store is a wrapper that forbids some events. Two services check these themselves, and share
 * appends.
 *
 * <p>It leaves out the advisory lock and timeouts. Snapshots are saved on other threads, so a seed
 * repeats a run only nearly.
 */
final class CommandQueueSimulation {
  enum States {
    IMMUTABLE,
    COPIED,
    MUTABLE_WITHOUT_POLICY
  }

  /** Each breaks a fact on which the queue relies. */
  enum Bug {
    NONE(""),
    APPENDS_AT_ANY_VERSION("state of an event"),
    LOSES_COMMAND_IDS("calls that stored one id"),
    SHARES_THROUGH_A_WRAPPER("SecurityException"),
    READS_NOTHING_NEW("state of a reply"),
    TAKES_UNKNOWN_FOR_UNAVAILABLE("events of a failed call");

    final String finding;

    Bug(String finding) {
      this.finding = finding;
    }
  }

  private enum Kind {
    ONE_EVENT,
    TWO_EVENTS,
    NO_EVENT,
    REFUSED_IF_ODD,
    REJECTED,
    FORBIDDEN,
    UNFOLDABLE
  }

  private record Order(int call, Kind kind) {}

  /** Has the state on which it was decided. */
  record Noted(int call, String before, String text) {}

  /** The calls of the events so far. */
  record Calls(List<Integer> calls) {}

  /**
   * @param began the number of the model's states before the call, less one
   * @param ended the number of the model's states at the reply
   */
  private record Call(
      int node,
      Order order,
      @Nullable String id,
      int began,
      CompletableFuture<CommandResult<Decided<Calls, Noted>>> reply,
      CompletableFuture<Integer> ended) {}

  private static final String STREAM = "s";
  private static final int NODES = 3;
  private static final int STEPS = 250;

  private final long seed;
  private final Random random;
  private final States states;
  private final Bug bug;
  private final EventStore store = InMemoryEventStore.create(Noted.class, Calls.class);
  private final List<CommandService<Order, Calls, Noted>> services = new ArrayList<>();
  private final List<BlockingQueue<Runnable>> requests = new ArrayList<>();
  private final Semaphore changes = new Semaphore(0);
  private final List<Call> calls = new ArrayList<>();

  private final List<Integer> present = new ArrayList<>();
  private final List<String> history = new ArrayList<>(List.of("[]"));
  private volatile int historySize = 1;
  private final Map<Integer, List<StreamDomainEvent<?>>> stored = new HashMap<>();
  private final Map<Integer, String> stateAfter = new HashMap<>();

  CommandQueueSimulation(long seed, States states, Bug bug) {
    this.seed = seed;
    this.random = new Random(seed);
    this.states = states;
    this.bug = bug;
    for (int node = 0; node < NODES; node++) {
      requests.add(new LinkedBlockingQueue<>());
      services.add(newService(node));
    }
  }

  private final class Notes implements Decider<Order, Calls, Noted> {
    @Override
    public Calls initialState() {
      return new Calls(states == States.IMMUTABLE ? List.of() : new ArrayList<>());
    }

    @Override
    public StatePolicy<Calls> statePolicy() {
      return switch (states) {
        case IMMUTABLE -> StatePolicy.immutable();
        case COPIED -> StatePolicy.copiedBy(state -> new Calls(new ArrayList<>(state.calls())));
        case MUTABLE_WITHOUT_POLICY -> StatePolicy.undeclared();
      };
    }

    @Override
    public List<Noted> decide(Order order, Calls state) {
      String before = state.calls().toString();
      Noted plain = new Noted(order.call(), before, "");
      if (order.kind() == Kind.REFUSED_IF_ODD && state.calls().size() % 2 == 1) {
        throw new CommandRefusedException(before);
      }
      return switch (order.kind()) {
        case ONE_EVENT, REFUSED_IF_ODD -> List.of(plain);
        case TWO_EVENTS -> List.of(plain, plain);
        case NO_EVENT -> List.of();
        case REJECTED -> List.of(new Noted(order.call(), before, "half \uD83D"));
        case FORBIDDEN -> List.of(new Noted(order.call(), before, "forbidden"));
        case UNFOLDABLE -> List.of(plain, new Noted(order.call(), before, "unfoldable"));
      };
    }

    @Override
    public Calls evolve(Calls state, Noted event) {
      Calls next = states == States.IMMUTABLE ? new Calls(new ArrayList<>(state.calls())) : state;
      next.calls().add(event.call());
      if (event.text().equals("unfoldable")) {
        throw new ArithmeticException();
      }
      return next;
    }
  }

  private CommandService<Order, Calls, Noted> newService(int node) {
    EventStore delayed =
        (EventStore)
            Proxy.newProxyInstance(
                EventStore.class.getClassLoader(),
                new Class<?>[] {EventStore.class},
                (proxy, method, arguments) -> request(node, method, arguments));
    EventStore sharing =
        bug == Bug.SHARES_THROUGH_A_WRAPPER
            ? Wrapper.SHARING.around(delayed)
            : Wrapper.SHARING.around(delayed, CommandQueueSimulation::forbid);
    return CommandService.of(node == 0 ? delayed : sharing, new Notes(), Noted.class)
        .withMaxAttempts(2)
        .withSnapshots(StateSnapshots.of("calls", 1, Calls.class).withInterval(7));
  }

  private static void forbid(AppendBatchInput batch) {
    if (batch.events().stream()
        .anyMatch(event -> ((Noted) event.payload()).text().equals("forbidden"))) {
      throw new SecurityException();
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns it.
  private Object request(int node, Method method, Object[] arguments) throws Exception {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    Runnable serve;
    if (method.getName().equals("appendBatch")) {
      forbid((AppendBatchInput) arguments[0]);
      serve = () -> append((AppendBatchInput) arguments[0], answer);
    } else if (method.getName().equals("readStream")) {
      serve = () -> read((ReadStreamOptions) arguments[1], answer);
    } else {
      return method.invoke(store, arguments);
    }
    requests.get(node).add(serve);
    changes.release();
    return answer;
  }

  private void read(ReadStreamOptions options, CompletableFuture<Object> answer) {
    ReadStreamResult read = get(store.readStream(STREAM, options));
    boolean isCatchingUp = options.fromVersion() > 1 && options.toVersion() == Long.MAX_VALUE;
    if (random.nextInt(30) == 0) {
      answer.completeExceptionally(new UnavailableException(STREAM, "no read"));
    } else if (bug == Bug.READS_NOTHING_NEW && isCatchingUp) {
      answer.complete(
          new ReadStreamResult(
              List.of(), OptionalLong.empty(), read.stream(), options.fromVersion() - 1));
    } else {
      answer.complete(read);
    }
  }

  private void append(AppendBatchInput input, CompletableFuture<Object> answer) {
    int fault = random.nextInt(15);
    if (fault < 2) {
      answer.completeExceptionally(
          fault == 0
              ? new UnavailableException(STREAM, "")
              : new UnknownOutcomeException(STREAM, ""));
      return;
    }
    AppendBatchResult result;
    try {
      result = get(store.appendBatch(withBug(input)));
    } catch (ConcurrencyException | RejectedException refused) {
      answer.completeExceptionally(refused);
      return;
    }
    result.events().forEach(this::addToModel);
    if (fault > 3) {
      answer.complete(result);
    } else if (bug == Bug.TAKES_UNKNOWN_FOR_UNAVAILABLE) {
      answer.completeExceptionally(new UnavailableException(STREAM, ""));
    } else {
      answer.completeExceptionally(new UnknownOutcomeException(STREAM, ""));
    }
  }

  private AppendBatchInput withBug(AppendBatchInput input) {
    return switch (bug) {
      case APPENDS_AT_ANY_VERSION -> input.withExpectedVersion(ExpectedVersion.any());
      case LOSES_COMMAND_IDS ->
          new AppendBatchInput(
              STREAM,
              input.events().stream().<NewEvent<?>>map(event -> event.withTags()).toList(),
              input.expectedVersion());
      default -> input;
    };
  }

  private void addToModel(StreamDomainEvent<?> event) {
    Noted noted = event.payloadAs(Noted.class);
    Call call = calls.get(noted.call());
    assertThat(event.metadata().userId()).isEqualTo("user " + noted.call());
    if (!stored.containsKey(noted.call())) {
      assertThat(noted.before()).as("state of an event, seed %s", seed).isEqualTo(last());
      assertThat(present)
          .as("calls that stored one id, seed %s", seed)
          .noneMatch(other -> call.id() != null && call.id().equals(calls.get(other).id()));
    }
    stored.computeIfAbsent(noted.call(), first -> new ArrayList<>()).add(event);
    present.add(noted.call());
    changeModel();
    stateAfter.put(noted.call(), last());
  }

  private void changeModel() {
    history.add(present.toString());
    historySize = history.size();
  }

  private String last() {
    return history.get(history.size() - 1);
  }

  void run() {
    for (int step = 0; step < STEPS || calls.stream().anyMatch(this::isOpen); step++) {
      assertThat(step).as("steps until all calls end, seed %s", seed).isLessThan(100 * STEPS);
      int node = random.nextInt(NODES);
      int choice = step < STEPS ? random.nextInt(100) : 99;
      if (choice < 35) {
        call(node);
      } else if (choice == 35) {
        get(store.deleteStream(STREAM));
        present.clear();
        changeModel();
      } else if (choice < 42 && !isBusy(node)) {
        services.set(node, newService(node));
      } else {
        serve(node);
      }
      awaitRequest(node);
    }
    calls.forEach(this::check);
  }

  private void serve(int node) {
    Runnable request = requests.get(node).poll();
    if (request != null) {
      request.run();
    }
  }

  private boolean isOpen(Call call) {
    return !call.ended().isDone();
  }

  private boolean isBusy(int node) {
    return calls.stream().anyMatch(call -> call.node() == node && isOpen(call));
  }

  private void awaitRequest(int node) {
    try {
      while (isBusy(node) && requests.get(node).isEmpty()) {
        assertThat(changes.tryAcquire(Patience.LIMIT.toMillis(), TimeUnit.MILLISECONDS))
            .as("progress, seed %s", seed)
            .isTrue();
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void call(int node) {
    Order order = new Order(calls.size(), Kind.values()[Math.max(0, random.nextInt(10) - 3)]);
    String id = random.nextBoolean() ? null : "id " + (calls.size() / 4 + random.nextInt(5));
    EventMetadata metadata = EventMetadata.empty().withUserId("user " + order.call());
    CompletionStage<CommandResult<Decided<Calls, Noted>>> reply =
        id == null
            ? services.get(node).tryHandle(STREAM, order, metadata)
            : services.get(node).tryHandleOnce(STREAM, id, order, metadata);
    CompletableFuture<Integer> ended =
        reply.handle((result, failure) -> historySize).toCompletableFuture();
    var unused = ended.thenRun(changes::release);
    calls.add(new Call(node, order, id, historySize - 1, reply.toCompletableFuture(), ended));
  }

  private void check(Call call) {
    List<StreamDomainEvent<?>> own = stored.getOrDefault(call.order().call(), List.of());
    Throwable failure = get(call.reply().handle((result, thrown) -> thrown));
    if (failure != null) {
      checkFailure(call, Stages.unwrap(failure), own);
      return;
    }
    List<String> during = history.subList(call.began(), get(call.ended()));
    if (get(call.reply()) instanceof CommandResult.Refused<?> refused) {
      assertThat(own).isEmpty();
      assertThat(during)
          .as("state of a reply, seed %s", seed)
          .contains(refused.reason().getMessage());
      return;
    }
    Decided<Calls, Noted> decided = get(call.reply()).orThrow();
    String state = decided.state().calls().toString();
    assertThat(during).as("state of a reply, seed %s", seed).contains(state);
    if (decided.events().isEmpty()) {
      assertThat(call.order().kind()).as("seed %s", seed).isEqualTo(Kind.NO_EVENT);
      return;
    }
    int first = decided.events().get(0).payload().call();
    List<StreamDomainEvent<?>> events = requireNonNull(stored.get(first));
    assertThat(decided.events()).as("seed %s", seed).isEqualTo(events);
    assertThat(decided.version()).isEqualTo(events.get(events.size() - 1).version());
    if (first == call.order().call()) {
      assertThat(events).hasSize(call.order().kind() == Kind.TWO_EVENTS ? 2 : 1);
      assertThat(state).as("seed %s", seed).isEqualTo(stateAfter.get(first));
    } else {
      assertThat(own).isEmpty();
      assertThat(call.id()).isNotNull().isEqualTo(calls.get(first).id());
    }
  }

  private void checkFailure(Call call, Throwable failure, List<StreamDomainEvent<?>> own) {
    Kind kind = call.order().kind();
    if (!(failure instanceof UnknownOutcomeException)) {
      assertThat(own).as("events of a failed call, seed %s", seed).isEmpty();
    }
    boolean isExpected =
        failure instanceof UnavailableException
            || (failure instanceof RejectedException && kind == Kind.REJECTED)
            || (failure instanceof SecurityException && kind == Kind.FORBIDDEN)
            || (failure instanceof ArithmeticException && kind == Kind.UNFOLDABLE)
            || ((failure instanceof UnknownOutcomeException
                    || failure instanceof ConcurrencyException)
                && kind != Kind.NO_EVENT
                && kind != Kind.UNFOLDABLE);
    assertThat(isExpected).as("%s for %s, seed %s", failure, kind, seed).isTrue();
  }
}
