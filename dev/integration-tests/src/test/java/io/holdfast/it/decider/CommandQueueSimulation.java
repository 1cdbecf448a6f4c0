// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.async.Stages;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three command services share a stream in memory. A seed picks the commands, the order in which
 * the store serves the services' appends and reads, its faults, deletions and restarts. A list of
 * the stored commands is the model, against which every append and every reply is checked. The
 * store is a wrapper that forbids some events. Two services check these themselves, and share
 * appends.
 *
 * <p>Some calls are transactions with one of a few other streams, and may share a commit. One of
 * these streams is closed.
 *
 * <p>It leaves out the advisory lock and timeouts. Snapshots are saved on other threads, so a seed
 * repeats a run only nearly.
 */
final class CommandQueueSimulation {
  enum States {
    IMMUTABLE,
    COPIED
  }

  /** Each breaks a fact on which the queue relies. */
  enum Bug {
    NONE(""),
    APPENDS_AT_ANY_VERSION("state of an event"),
    LOSES_COMMAND_IDS("calls that stored one id"),
    SHARES_THROUGH_A_WRAPPER("SecurityException"),
    READS_NOTHING_NEW("state of a reply"),
    SHARED_COMMIT_LOSES_A_PART("events of a call"),
    SHARED_COMMIT_CHECKS_ONE_STREAM("state of an event"),
    READS_NOTHING_NEW_IN_OTHER_STREAMS("state of a reply"),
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

  private record Order(int call, String stream, Kind kind) {
    int events() {
      return switch (kind) {
        case NO_EVENT -> 0;
        case TWO_EVENTS -> 2;
        default -> 1;
      };
    }
  }

  /**
   * The states are {@linkplain #describe described}. A refusal has only that of the refusing
   * stream.
   */
  private record Reply(
      boolean isRefusal, List<String> states, Map<String, AppendBatchResult> streams) {}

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
      List<Order> orders,
      @Nullable String id,
      int began,
      CompletableFuture<Supplier<Reply>> reply,
      CompletableFuture<Integer> ended) {
    int number() {
      return orders.get(0).call();
    }

    boolean has(Kind kind) {
      return orders.stream().anyMatch(order -> order.kind() == kind);
    }
  }

  private static final String STREAM = "s";
  private static final List<String> OTHERS =
      List.of("closed", "a", "b", "c", "d", "w", "x", "y", "z");
  private static final int NODES = 3;
  private static final int STEPS = 250;

  private final long seed;
  private final Random random;
  private final States states;
  private final Bug bug;
  private final EventStore store = InMemoryEventStore.of(Noted.class, Calls.class);
  private final List<CommandService<Order, Calls, Noted>> services = new ArrayList<>();
  private final List<BlockingQueue<Runnable>> requests = new ArrayList<>();
  private final Semaphore changes = new Semaphore(0);
  private final List<Call> calls = new ArrayList<>();

  private final Map<String, List<Integer>> present = new HashMap<>();
  private final List<List<String>> history = new ArrayList<>();
  private volatile int historySize;
  private final Map<Integer, List<StreamDomainEvent<?>>> stored = new HashMap<>();
  private final Map<Integer, List<String>> stateAfter = new HashMap<>();

  CommandQueueSimulation(long seed, States states, Bug bug) {
    this.seed = seed;
    this.random = new Random(seed);
    this.states = states;
    this.bug = bug;
    get(store.closeStream("closed", ExpectedVersion.any()));
    present.put(STREAM, new ArrayList<>());
    OTHERS.forEach(stream -> present.put(stream, new ArrayList<>()));
    changeModel();
    for (int node = 0; node < NODES; node++) {
      requests.add(new LinkedBlockingQueue<>());
      services.add(newService(node));
    }
  }

  private final class Notes implements StreamDecider<Order, Calls, Noted> {
    @Override
    public Calls initialState() {
      return new Calls(states == States.IMMUTABLE ? List.of() : new ArrayList<>());
    }

    @Override
    public StatePolicy<Calls> statePolicy() {
      return switch (states) {
        case IMMUTABLE -> StatePolicy.immutable();
        case COPIED -> StatePolicy.copiedBy(state -> new Calls(new ArrayList<>(state.calls())));
      };
    }

    @Override
    public List<Noted> decide(Order order, Calls state) {
      String before = describe(order.stream(), state.calls());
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
        TestProxies.of(store, (proxy, method, arguments) -> request(node, method, arguments));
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
      serve = () -> append(List.of((AppendBatchInput) arguments[0]), answer);
    } else if (method.getName().equals("appendAll")) {
      List<AppendBatchInput> batches = ((AppendToStreams) arguments[0]).batches();
      batches.forEach(CommandQueueSimulation::forbid);
      serve = () -> append(batches, answer);
    } else if (method.getName().equals("readStream")) {
      serve = () -> read((String) arguments[0], (ReadStreamOptions) arguments[1], answer);
    } else {
      return method.invoke(store, arguments);
    }
    requests.get(node).add(serve);
    changes.release();
    return answer;
  }

  private void read(String stream, ReadStreamOptions options, CompletableFuture<Object> answer) {
    ReadStreamResult read = get(store.readStream(stream, options));
    Bug stale =
        stream.equals(STREAM) ? Bug.READS_NOTHING_NEW : Bug.READS_NOTHING_NEW_IN_OTHER_STREAMS;
    boolean isCatchingUp = options.fromVersion() > 1 && options.toVersion() == Long.MAX_VALUE;
    if (random.nextInt(30) == 0) {
      answer.completeExceptionally(new UnavailableException(STREAM, "no read"));
    } else if (bug == stale && isCatchingUp) {
      answer.complete(
          new ReadStreamResult(
              List.of(), OptionalLong.empty(), read.stream(), options.fromVersion() - 1));
    } else {
      answer.complete(read);
    }
  }

  private void append(List<AppendBatchInput> batches, CompletableFuture<Object> answer) {
    int fault = random.nextInt(15);
    if (fault < 2) {
      answer.completeExceptionally(
          fault == 0
              ? new UnavailableException(STREAM, "")
              : new UnknownOutcomeException(STREAM, ""));
      return;
    }
    boolean isSharedCommit = batches.size() > 2;
    boolean losesPart = isSharedCommit && bug == Bug.SHARED_COMMIT_LOSES_A_PART;
    List<AppendBatchInput> sent =
        batches.stream()
            .filter(batch -> !losesPart || !batch.streamId().equals(STREAM))
            .map(batch -> withBug(batch, isSharedCommit))
            .toList();
    Map<String, AppendBatchResult> result;
    try {
      result = get(store.appendAll(new AppendToStreams(sent, Map.of())));
    } catch (ConcurrencyException | RejectedException refused) {
      answer.completeExceptionally(refused);
      return;
    }
    // Each stored transaction has events in its other stream, and these batches are in order.
    Map<Integer, List<StreamDomainEvent<?>>> byCall = new LinkedHashMap<>();
    sent.stream()
        .map(AppendBatchInput::streamId)
        .filter(result::containsKey)
        .sorted(Comparator.comparing(STREAM::equals))
        .flatMap(stream -> requireNonNull(result.get(stream)).events().stream())
        .forEach(
            event -> byCall.computeIfAbsent(callOf(event), first -> new ArrayList<>()).add(event));
    byCall.forEach((call, events) -> addToModel(calls.get(call), events));
    if (fault > 3) {
      answer.complete(batches.size() == 1 ? result.get(STREAM) : result);
    } else {
      answer.completeExceptionally(new UnknownOutcomeException(STREAM, ""));
    }
  }

  private AppendBatchInput withBug(AppendBatchInput input, boolean isSharedCommit) {
    return switch (bug) {
      case SHARED_COMMIT_CHECKS_ONE_STREAM ->
          isSharedCommit && !input.streamId().equals(STREAM)
              ? input.withExpectedVersion(ExpectedVersion.any())
              : input;
      case APPENDS_AT_ANY_VERSION -> input.withExpectedVersion(ExpectedVersion.any());
      case LOSES_COMMAND_IDS ->
          new AppendBatchInput(
              input.streamId(),
              input.events().stream().<NewEvent<?>>map(event -> event.withTags()).toList(),
              input.expectedVersion());
      default -> input;
    };
  }

  private static int callOf(StreamDomainEvent<?> event) {
    return event.payloadAs(Noted.class).call();
  }

  private static String describe(String stream, List<Integer> state) {
    return stream + state;
  }

  private static List<StreamDomainEvent<?>> inStream(
      String stream, List<StreamDomainEvent<?>> events) {
    return events.stream().filter(event -> event.streamId().equals(stream)).toList();
  }

  private void addToModel(Call call, List<StreamDomainEvent<?>> events) {
    assertThat(stored.put(call.number(), events))
        .as("events of a failed call before its retry, seed %s", seed)
        .isNull();
    for (Order order : call.orders()) {
      assertThat(inStream(order.stream(), events))
          .as("events of a call, seed %s", seed)
          .hasSize(order.events());
    }
    for (StreamDomainEvent<?> event : events) {
      assertThat(event.metadata().userId()).isEqualTo("user " + call.number());
      assertThat(last())
          .as("state of an event, seed %s", seed)
          .contains(event.payloadAs(Noted.class).before());
      assertThat(present.get(event.streamId()))
          .as("calls that stored one id, seed %s", seed)
          .noneMatch(other -> call.id() != null && call.id().equals(calls.get(other).id()));
    }
    events.forEach(event -> requireNonNull(present.get(event.streamId())).add(call.number()));
    changeModel();
    stateAfter.put(call.number(), last());
  }

  private void changeModel() {
    history.add(
        present.entrySet().stream().map(it -> describe(it.getKey(), it.getValue())).toList());
    historySize = history.size();
  }

  private List<String> last() {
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
        get(store.deleteStream(STREAM, ExpectedVersion.any()));
        present.put(STREAM, new ArrayList<>());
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

  private Order orderTo(String stream, int odds) {
    int kinds = Kind.values().length;
    return new Order(
        calls.size(), stream, Kind.values()[Math.max(0, kinds - 1 - random.nextInt(odds))]);
  }

  private void call(int node) {
    List<Order> orders = new ArrayList<>(List.of(orderTo(STREAM, 12)));
    String id = random.nextBoolean() ? null : "id " + (calls.size() / 4 + random.nextInt(5));
    Order other = orderTo(OTHERS.get(random.nextInt(OTHERS.size())), 20);
    if (random.nextBoolean() && (other.events() > 0 || orders.get(0).events() == 0)) {
      orders.add(random.nextInt(2), other);
      id = id == null ? null : other.stream() + calls.size() / 40;
    }
    EventMetadata metadata = EventMetadata.empty().withUserId("user " + calls.size());
    CompletionStage<Supplier<Reply>> reply =
        orders.size() == 1
            ? command(node, orders.get(0), id, metadata)
            : transaction(node, orders, id, metadata);
    if (bug == Bug.TAKES_UNKNOWN_FOR_UNAVAILABLE) {
      reply = Stages.translated(reply, CommandQueueSimulation::withoutDoubt);
    }
    CompletableFuture<Integer> ended =
        reply.handle((result, failure) -> historySize).toCompletableFuture();
    var _ = ended.thenRun(changes::release);
    calls.add(new Call(node, orders, id, historySize - 1, reply.toCompletableFuture(), ended));
  }

  private static Throwable withoutDoubt(Throwable failure) {
    return failure instanceof UnknownOutcomeException
        ? new UnavailableException(STREAM, "")
        : failure;
  }

  private CompletionStage<Supplier<Reply>> command(
      int node, Order order, @Nullable String id, EventMetadata metadata) {
    return replyOf(
        id == null
            ? services.get(node).tryHandle(STREAM, order, metadata)
            : services.get(node).tryHandleOnce(STREAM, id, order, metadata),
        decided ->
            new Reply(
                false,
                List.of(describe(STREAM, decided.state().calls())),
                Map.of(
                    STREAM,
                    new AppendBatchResult(List.copyOf(decided.events()), decided.version()))));
  }

  private CompletionStage<Supplier<Reply>> transaction(
      int node, List<Order> orders, @Nullable String id, EventMetadata metadata) {
    CommandService<Order, Calls, Noted> service = services.get(node);
    List<Commands> parts = new ArrayList<>();
    for (Order order : orders) {
      Commands part = service.command(order.stream(), order);
      parts.add(order.stream().equals(STREAM) ? part.withSharedCommit() : part);
    }
    Commands both = parts.get(0).and(parts.get(1)).withMetadata(metadata);
    return replyOf(
        (id == null ? both : both.withId(id)).tryCommit(),
        decided ->
            new Reply(
                false,
                Stream.of(0, 1)
                    .map(i ->
                        describe(
                            orders.get(i).stream(),
                            decided.decided(service, orders.get(i).stream()).state().calls()))
                    .toList(),
                decided.streams()));
  }

  /** The result is converted only for the check, so that later changes to its state show. */
  private static <D> CompletionStage<Supplier<Reply>> replyOf(
      CompletionStage<CommandResult<D>> stage, Function<D, Reply> accepted) {
    return stage.thenApply(result ->
        () ->
            result instanceof CommandResult.Refused<?> refused
                ? new Reply(true, List.of(String.valueOf(refused.reason().getMessage())), Map.of())
                : accepted.apply(result.orThrow()));
  }

  private void check(Call call) {
    List<StreamDomainEvent<?>> own = stored.getOrDefault(call.number(), List.of());
    Throwable failure = get(call.reply().handle((result, thrown) -> thrown));
    if (failure != null) {
      checkFailure(call, Stages.unwrap(failure), own);
      return;
    }
    Reply reply = get(call.reply()).get();
    assertThat(history.subList(call.began(), get(call.ended())))
        .as("state of a reply, seed %s", seed)
        .anyMatch(moment -> moment.containsAll(reply.states()));
    List<StreamDomainEvent<?>> events = new ArrayList<>();
    reply.streams().values().forEach(stream -> events.addAll(stream.events()));
    if (events.isEmpty()) {
      assertThat(own).isEmpty();
      assertThat(call.orders())
          .as("seed %s", seed)
          .allMatch(order -> reply.isRefusal() || order.events() == 0);
      return;
    }
    int first = callOf(events.get(0));
    for (StreamDomainEvent<?> event : events) {
      List<StreamDomainEvent<?>> batch =
          inStream(event.streamId(), requireNonNull(stored.get(first)));
      assertThat(reply.streams().get(event.streamId()))
          .as("seed %s", seed)
          .isEqualTo(new AppendBatchResult(batch, batch.get(batch.size() - 1).version()));
    }
    if (first == call.number()) {
      assertThat(events).hasSameSizeAs(own);
      assertThat(stateAfter.get(first)).as("seed %s", seed).containsAll(reply.states());
    } else {
      assertThat(own).isEmpty();
      assertThat(call.id()).isNotNull().isEqualTo(calls.get(first).id());
    }
  }

  private void checkFailure(Call call, Throwable failure, List<StreamDomainEvent<?>> own) {
    if (!(failure instanceof UnknownOutcomeException)) {
      assertThat(own).as("events of a failed call, seed %s", seed).isEmpty();
    }
    boolean appends =
        !call.has(Kind.UNFOLDABLE) && call.orders().stream().anyMatch(order -> order.events() > 0);
    boolean isOwnStream =
        failure instanceof EventStoreException known
            && call.orders().stream().anyMatch(order -> order.stream().equals(known.streamId()));
    boolean isExpected =
        failure instanceof UnavailableException
            || (failure instanceof StreamClosedException && isOwnStream)
            || (failure instanceof RejectedException && call.has(Kind.REJECTED))
            || (failure instanceof SecurityException && call.has(Kind.FORBIDDEN))
            || (failure instanceof ArithmeticException && call.has(Kind.UNFOLDABLE))
            || (failure instanceof UnknownOutcomeException && appends)
            || (failure instanceof ConcurrencyException
                && isOwnStream
                && (appends || call.orders().size() > 1));
    assertThat(isExpected).as("%s for %s, seed %s", failure, call.orders(), seed).isTrue();
  }
}
