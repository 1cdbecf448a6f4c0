// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.workflows.Inspection;
import io.holdfast.internal.workflows.RunningManager;
import io.holdfast.internal.workflows.common.Requirements;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.Targets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Runs {@linkplain ProcessManager process managers} on this node. Start it on each node of the
 * service; the nodes share the work, and take over from each other. Thread-safe.
 *
 * <pre>{@code
 * Workflows workflows =
 *     Workflows.builder(store).service(BookingCommand.class, bookings).run(expiry).start();
 * }</pre>
 *
 * <p>Each input and each command takes effect once, no matter which node dies. A deadline never
 * fires before its time by the clock of the node that fires it, nor before the manager has
 * processed the events that were acknowledged by then. Everything is retried through an outage of
 * any length. If an application function fails on an event or a command, the manager's {@link
 * #subscription} parks that stream; if it fails on a deadline, that deadline is retried with a
 * backoff of up to five minutes. Its process waits for it, and all others continue.
 */
public final class Workflows {
  private final ActorSystem<?> system;
  private final Map<String, RunningManager> running = new LinkedHashMap<>();

  /**
   * Counts the ended calls that take an input, store deadlines or deliver a message. Each may cause
   * more work, so {@link #awaitIdle} waits until the count stands still.
   */
  private final AtomicLong endedCalls = new AtomicLong();

  private Workflows(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Configures the workflows of a node.
   *
   * @param store its serializer must know the {@linkplain ProcessManager#storedTypes types that the
   *     managers store}
   */
  public static Builder builder(EventStore store) {
    return new Builder(Destination.systemOf(store), store);
  }

  /** Configures {@link Workflows}. Not thread-safe. */
  public static final class Builder {
    private final ActorSystem<?> system;
    private final EventStore store;
    private final Map<Class<?>, CommandService<?, ?, ?>> services = new LinkedHashMap<>();
    private final List<ProcessManager<?, ?>> managers = new ArrayList<>();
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
      requireNonNull(manager, "manager");
      for (ProcessManager<?, ?> other : managers) {
        boolean sharesName = other.name().equals(manager.name());
        if (sharesName
            || other.definition().storedName().equals(manager.definition().storedName())) {
          throw new IllegalArgumentException(
              "two process managers are named '%s'; give each a name of its own"
                  .formatted(sharesName ? manager.name() : manager.definition().storedName()));
        }
      }
      managers.add(manager);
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
     * system. If the {@linkplain ProcessManager#from first start} of one is refused, the node logs
     * an error, and {@code started()} of its {@link #subscription} fails.
     *
     * @throws IllegalArgumentException if the serializer does not know {@link WorkflowEvent}, or an
     *     event, command or deadline of a process, or if a command does not have exactly one
     *     service. In that case, nothing is started
     * @throws IllegalStateException if a manager is already started on this actor system
     */
    public Workflows start() {
      Requirements.knowsWorkflowEvents(store);
      Targets targets = new Targets(services);
      Workflows workflows = new Workflows(system);
      Runnable onCallEnded = workflows.endedCalls::incrementAndGet;
      // Each checks its manager's commands, so create all before any starts.
      Map<String, RunningManager> checked = new LinkedHashMap<>();
      for (ProcessManager<?, ?> manager : managers) {
        Requirements.knowsClasses(store, manager.name(), manager.definition().appendedTypes());
        checked.put(
            manager.name(),
            new RunningManager(system, store, manager.definition(), targets, clock, onCallEnded));
      }
      try {
        checked.forEach(workflows::start);
      } catch (RuntimeException e) {
        var _ = workflows.stop();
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

  private void start(String name, RunningManager manager) {
    manager.start();
    running.put(name, manager);
  }

  /** The names of the managers. */
  public List<String> names() {
    return List.copyOf(running.keySet());
  }

  /**
   * The subscription {@code NAME.process}, which gives a manager its events and sends its commands.
   * Use it for the status, for parked events, and to add instances. While it is paused, a deadline
   * fires only if no event is waiting. A reset to the beginning does not repeat any decisions; a
   * reset that could skip events is refused. {@code awaitHandled} waits for the step of an event,
   * also if that {@linkplain #waitingEvents waits} for earlier messages of its process. For {@code
   * awaitCaughtUp} and the status, such an event counts as handled.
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
    return named(name).deadlines.status();
  }

  /**
   * Like {@link #deadlines}, with what the overdue ones wait for, and the number of refusals.
   *
   * @throws IllegalArgumentException if no manager has this name
   */
  public ManagerStatus status(String name) {
    return named(name).status();
  }

  /**
   * Reads one process: its state, open commands, waiting deadlines and refusals. Works on any node.
   *
   * @return empty if the process has no events. Fails like {@link CommandService#load}
   * @throws IllegalArgumentException if no manager has this name
   */
  public CompletionStage<Optional<ProcessInfo>> process(String name, String processId) {
    requireNonNull(processId, "processId");
    Inspection inspection = named(name).inspection;
    return StageFailures.unwrapped(() -> inspection.process(processId));
  }

  /**
   * Reads the events that wait for earlier messages of a process, the oldest first. Works on any
   * node.
   *
   * @return fails like {@link CommandService#load}
   * @throws IllegalArgumentException if no manager has this name
   */
  public CompletionStage<List<WaitingEvent>> waitingEvents(String name, String processId) {
    requireNonNull(processId, "processId");
    Inspection inspection = named(name).inspection;
    return StageFailures.unwrapped(() -> inspection.waitingEvents(processId));
  }

  /**
   * Reads the first page of a manager's overdue and failing deadlines, the earliest first. Works on
   * any node. Each call reads all deadlines that are late, or due in the next half hour.
   *
   * @param limit 1–1,000. A shorter page is the last one
   * @return fails like a read of the store
   * @throws IllegalArgumentException if no manager has this name
   */
  public CompletionStage<List<LateDeadline>> lateDeadlines(String name, int limit) {
    return latePage(name, Optional.empty(), limit);
  }

  /** Like {@link #lateDeadlines(String, int)}, for the page after the last deadline of another. */
  public CompletionStage<List<LateDeadline>> lateDeadlines(
      String name, LateDeadline after, int limit) {
    return latePage(name, Optional.of(requireNonNull(after, "after")), limit);
  }

  private CompletionStage<List<LateDeadline>> latePage(
      String name, Optional<LateDeadline> after, int limit) {
    if (limit < 1 || limit > Inspection.MAX_PAGE) {
      throw new IllegalArgumentException(
          "the limit is %s, but must be 1–%s; for more deadlines, read further pages"
              .formatted(limit, Inspection.MAX_PAGE));
    }
    Inspection inspection = named(name).inspection;
    return StageFailures.unwrapped(() -> inspection.late(after, limit));
  }

  RunningManager named(String name) {
    RunningManager one = running.get(requireNonNull(name, "name"));
    if (one == null) {
      throw new IllegalArgumentException(
          "no process manager '%s' is started; there are %s".formatted(name, names()));
    }
    return one;
  }

  /**
   * For tests on a single node: completes when the stored events and the due deadlines are handled,
   * along with everything that they trigger. A parked event counts as handled, and so does a
   * deadline that waits for its retry, or for a parked event.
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
    for (RunningManager one : running.values()) {
      round =
          round
              .thenCompose(done -> one.subscription().awaitCaughtUp(timeout))
              .thenCompose(done -> one.deadlines.idle());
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

  /** Stops the managers on this node. The other nodes, or the next start, continue their work. */
  public CompletionStage<Void> stop() {
    stopDeadlines();
    return CompletableFuture.allOf(
        running.values().stream()
            .map(one -> one.subscription().stop().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private void stopDeadlines() {
    running.values().forEach(RunningManager::stopDeadlines);
  }
}
