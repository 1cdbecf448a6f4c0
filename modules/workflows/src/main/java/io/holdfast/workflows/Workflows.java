// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.NotHandledException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Runs {@linkplain ProcessManager process managers} on this node. Start it on each node of the
 * service; the nodes share the work, and take over from each other. Thread-safe.
 *
 * <pre>{@code
 * Workflows workflows =
 *     Workflows.builder(system, store).service(BookingCommand.class, bookings).run(expiry).start();
 * }</pre>
 *
 * <p>Each input and each command takes effect once, whichever node dies. A deadline never fires
 * before its time by the clock of the node that fires it. Everything is retried through an outage
 * of any length. If a function of the application fails at an event or a command, the manager's
 * {@link #subscription} parks that stream; if it fails at a deadline, that deadline is retried with
 * a backoff of up to five minutes. All others go on.
 */
public final class Workflows {
  private static final int MAX_BATCH = 500;
  private static final Duration OUTAGE_BACKOFF = Duration.ofSeconds(1);

  private record Running(DurableSubscription subscription, DeadlineThread deadlines) {}

  private final ActorSystem<?> system;
  private final Map<String, Running> running = new LinkedHashMap<>();

  /**
   * Counts the ended calls that take an input, store deadlines or deliver a message. Each may cause
   * more work, so {@link #awaitIdle} waits until the count stands still.
   */
  private final AtomicLong endedCalls = new AtomicLong();

  private volatile boolean isStopped;

  private Workflows(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Configures the workflows of a node.
   *
   * @param store its serializer must know the {@linkplain ProcessManager#storedTypes types that the
   *     managers store}
   */
  public static Builder builder(ActorSystem<?> system, EventStore store) {
    return new Builder(requireNonNull(system, "system"), requireNonNull(store, "store"));
  }

  /** Configures {@link Workflows}. Not thread-safe. */
  public static final class Builder {
    private final ActorSystem<?> system;
    private final EventStore store;
    private final Map<Class<?>, CommandService<?, ?, ?>> services = new LinkedHashMap<>();
    private final Map<String, ProcessManager<?, ?>> managers = new LinkedHashMap<>();
    private InstantSource clock = InstantSource.system();

    private Builder(ActorSystem<?> system, EventStore store) {
      this.system = system;
      this.store = store;
    }

    /**
     * Names the service that gets the commands of a type. It must use the store of this builder.
     *
     * @throws IllegalArgumentException if the type has a service already
     */
    public <C> Builder service(Class<C> commandType, CommandService<? super C, ?, ?> service) {
      requireNonNull(commandType, "commandType");
      if (services.putIfAbsent(commandType, requireNonNull(service, "service")) != null) {
        throw new IllegalArgumentException(
            "two services take commands of %s; give each its own type of commands"
                .formatted(commandType.getName()));
      }
      return this;
    }

    /**
     * Adds a manager.
     *
     * @throws IllegalArgumentException if another manager has its name
     */
    public Builder run(ProcessManager<?, ?> manager) {
      if (managers.putIfAbsent(requireNonNull(manager, "manager").name(), manager) != null) {
        throw new IllegalArgumentException(
            "two process managers are named '%s'; give each a name of its own"
                .formatted(manager.name()));
      }
      return this;
    }

    /**
     * Replaces the clock that says when a deadline is due. Give the store the same one, because
     * delays count from the timestamps of events.
     */
    public Builder clock(InstantSource clock) {
      this.clock = requireNonNull(clock, "clock");
      return this;
    }

    /**
     * Starts the managers. It does not wait for Cassandra or the cluster. They stop with the actor
     * system.
     *
     * @throws IllegalArgumentException if the serializer does not know {@link WorkflowEvent}, or if
     *     a command has not exactly one service. Nothing is started then
     * @throws IllegalStateException if a manager is already started on this actor system
     */
    public Workflows start() {
      Requirements.knowsWorkflowEvents(store);
      Targets targets = new Targets(services);
      // ProcessStreams checks its manager's commands, so create all before any manager starts.
      Map<ProcessManager<?, ?>, ProcessStreams> checked = new LinkedHashMap<>();
      for (ProcessManager<?, ?> manager : managers.values()) {
        checked.put(manager, new ProcessStreams(manager, store, targets, clock));
      }
      Workflows workflows = new Workflows(system);
      try {
        checked.forEach((manager, processes) -> workflows.start(manager, processes, clock));
      } catch (RuntimeException e) {
        var unused = workflows.stop();
        throw e;
      }
      // The subscriptions stop by themselves with the actor system; the deadlines do not.
      CoordinatedShutdown.get(system)
          .addTask(
              CoordinatedShutdown.PhaseServiceStop(),
              "holdfast-deadlines",
              () -> {
                workflows.stopDeadlines();
                return completedFuture(Done.getInstance());
              });
      // For an actor system that ends without a coordinated shutdown.
      system.classicSystem().registerOnTermination((Runnable) workflows::stopDeadlines);
      return workflows;
    }
  }

  /** Starts a manager's subscription, and the thread that delivers its due deadlines. */
  private void start(ProcessManager<?, ?> manager, ProcessStreams processes, InstantSource clock) {
    EventStore store = processes.streams().store();
    DeadlineThread deadlines =
        new DeadlineThread(
            system,
            store,
            manager.name(),
            clock,
            due -> counted(() -> processes.deliver(due.processId(), due.version())));
    Dispatch dispatch =
        new Dispatch(manager.entityTypes(), processes, deadlines.wheel, this::throughOutages);
    DurableSubscription subscription =
        DurableSubscription.named(processes.streams().entityType())
            .filter(dispatch.filter())
            .from(manager.from())
            .onFailure(FailurePolicy.parkStream())
            .startInBatches(system, store, MAX_BATCH, dispatch);
    running.put(manager.name(), new Running(subscription, deadlines));
    deadlines.start();
  }

  private CompletionStage<Object> counted(Supplier<CompletionStage<?>> call) {
    return StageFailures.caught(call).whenComplete((done, failure) -> endedCalls.incrementAndGet());
  }

  /**
   * Retries a call for as long as an outage lasts. If the subscription saw such a failure, it would
   * blame the event, and park it. It gets all other failures, and parks invalid input at once.
   */
  private CompletionStage<Object> throughOutages(Supplier<CompletionStage<?>> call) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    attempt(call, result);
    return result;
  }

  private void attempt(Supplier<CompletionStage<?>> call, CompletableFuture<Object> result) {
    counted(call)
        .whenComplete(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else if (isStopped || !StageFailures.isOutage(failure)) {
                result.completeExceptionally(StageFailures.forSubscription(failure));
              } else {
                CompletableFuture.delayedExecutor(
                        OUTAGE_BACKOFF.toMillis(), TimeUnit.MILLISECONDS, system.executionContext())
                    .execute(() -> attempt(call, result));
              }
            });
  }

  /** The names of the managers. */
  public List<String> names() {
    return List.copyOf(running.keySet());
  }

  /**
   * The subscription {@code NAME.process}, which gives a manager its events and sends its commands.
   * Use it for the status, for parked events, and to add instances. Pausing it does not hold back
   * deadlines that already wait.
   *
   * @throws IllegalArgumentException if no manager has this name
   */
  public DurableSubscription subscription(String name) {
    return named(name).subscription();
  }

  /**
   * The deadlines of a manager, as this node sees them. Makes no request.
   *
   * @throws IllegalArgumentException if no manager has this name
   */
  public DeadlineStatus deadlines(String name) {
    return named(name).deadlines().status();
  }

  private Running named(String name) {
    Running one = running.get(requireNonNull(name, "name"));
    if (one == null) {
      throw new IllegalArgumentException(
          "no process manager '%s' is started; there are %s".formatted(name, names()));
    }
    return one;
  }

  /**
   * For tests on a single node: completes when the stored events and the due deadlines are handled,
   * and so is all that follows from them. A parked event counts as handled, and so does a deadline
   * that waits for its retry.
   *
   * @param timeout up to a day
   * @return fails with a {@link TimeoutException} or a {@link NotHandledException}
   */
  public CompletionStage<Void> awaitIdle(Duration timeout) {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    awaitRound(timeout, idle);
    return idle.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Waits for each manager in turn, and begins another round if a call has ended meanwhile. */
  private void awaitRound(Duration timeout, CompletableFuture<Void> idle) {
    long before = endedCalls.get();
    CompletionStage<Void> round = completedFuture(null);
    for (Running one : running.values()) {
      round =
          round
              .thenCompose(done -> one.subscription().awaitCaughtUp(timeout))
              .thenCompose(done -> one.deadlines().idle());
    }
    round.whenCompleteAsync(
        (done, failure) -> {
          if (failure != null) {
            idle.completeExceptionally(StageFailures.unwrap(failure));
          } else if (endedCalls.get() == before) {
            idle.complete(null);
          } else if (!idle.isDone()) {
            awaitRound(timeout, idle);
          }
        },
        system.executionContext());
  }

  /** Stops the managers on this node. The other nodes, or the next start, go on with their work. */
  public CompletionStage<Void> stop() {
    stopDeadlines();
    return CompletableFuture.allOf(
        running.values().stream()
            .map(one -> one.subscription().stop().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private void stopDeadlines() {
    isStopped = true;
    running.values().forEach(one -> one.deadlines().stop());
  }
}
