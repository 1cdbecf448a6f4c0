// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.Message;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests one process of a {@link ProcessManager} with examples, and without a store. Needs {@code
 * holdfast-workflows} on the class path.
 *
 * <pre>{@code
 * ProcessSpecification.of(expiry)
 *     .given(Input.event("Booking", "17", new Placed()))
 *     .whenTimePasses(Duration.ofMinutes(15))
 *     .thenSends("17", new Expire());
 * }</pre>
 *
 * <p>All events of an example must belong to one process. Time stands still until the example
 * advances it. Events, commands and states are compared with {@code equals}. An expectation that is
 * not met throws an {@link AssertionError} whose message shows the inputs. Immutable, so that one
 * specification can be the start of many examples.
 *
 * <p>If a process ends while it has a command for which it declares {@code onRefused}, nobody can
 * receive that refusal. The specification logs a warning, and adds it to each failure; {@link
 * Then#thenMissesNoRefusal} fails.
 */
public final class ProcessSpecification<S, E> {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessSpecification.class);
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final int MAX_UNORDERED = 7;
  private static final int MAX_DEADLINES = 100_000;

  private final ProcessManager<S, E> manager;
  private final Instant start;

  /** Each is an {@link Input}, a {@link Refused}, an {@link Accepted} or a {@link Duration}. */
  private final List<Object> given;

  private record Refused(Object command, CommandRefusedException reason) {}

  private record Accepted(Object command) {}

  private record Sent(String target, Object command) {
    @Override
    public String toString() {
      return command + " to " + target;
    }
  }

  private ProcessSpecification(ProcessManager<S, E> manager, Instant start, List<Object> given) {
    this.manager = requireNonNull(manager, "manager");
    this.start = requireNonNull(start, "start");
    this.given = List.copyOf(given);
  }

  /** A specification that begins with a new process, at the beginning of the year 2030. */
  public static <S, E> ProcessSpecification<S, E> of(ProcessManager<S, E> manager) {
    return new ProcessSpecification<>(manager, START, List.of());
  }

  /** This specification, beginning at another time. */
  public ProcessSpecification<S, E> startingAt(Instant time) {
    return new ProcessSpecification<>(manager, time, given);
  }

  /** This specification with more inputs that the process has already received, in order. */
  public ProcessSpecification<S, E> given(Input... inputs) {
    return new ProcessSpecification<>(manager, start, joined(given, List.of(inputs)));
  }

  /** This specification after some time, in which its deadlines have fired. */
  public ProcessSpecification<S, E> givenTimePasses(Duration time) {
    return new ProcessSpecification<>(manager, start, joined(given, List.of(time)));
  }

  /** This specification after a decider has accepted a command that the process has sent. */
  public ProcessSpecification<S, E> givenAccepted(Object command) {
    return new ProcessSpecification<>(
        manager, start, joined(given, List.of(new Accepted(command))));
  }

  /** A decider accepts a command that the process has sent for the given inputs. */
  public Then<S, E> whenAccepted(Object command) {
    return new Then<>(List.of(run(List.of(new Accepted(command)))));
  }

  /** The process receives these inputs, in order. */
  public Then<S, E> when(Input... inputs) {
    return new Then<>(List.of(run(List.of(inputs))));
  }

  /**
   * Time passes. Deadlines that fall due fire in order, and timed commands that fall due are sent.
   */
  public Then<S, E> whenTimePasses(Duration time) {
    return new Then<>(List.of(run(List.of(time))));
  }

  /** A decider refuses a command that the process has sent for the given inputs. */
  public Then<S, E> whenRefused(Object command, CommandRefusedException reason) {
    return new Then<>(List.of(run(List.of(new Refused(command, reason)))));
  }

  /**
   * The process receives these events in every possible order; events of the same entity keep their
   * relative order. The expectations must hold for each order.
   *
   * @param events at most 7
   */
  public Then<S, E> whenInAnyOrder(Input.Event... events) {
    if (events.length > MAX_UNORDERED) {
      throw new IllegalArgumentException(
          "%s events have too many orders; give at most %s, and move the others to given"
              .formatted(events.length, MAX_UNORDERED));
    }
    return new Then<>(orders(List.of(events)).map(this::run).toList());
  }

  /**
   * All orders in which the events of each entity keep theirs. For a1, a2, b, these are (a1, a2,
   * b), (a1, b, a2) and (b, a1, a2). Only the earliest remaining event of an entity may come next.
   */
  private static Stream<List<Object>> orders(List<Input.Event> events) {
    if (events.isEmpty()) {
      return Stream.of(List.of());
    }
    Set<List<String>> entities = new HashSet<>();
    Stream<List<Object>> all = Stream.empty();
    for (int i = 0; i < events.size(); i++) {
      Input.Event first = events.get(i);
      boolean isEarliestOfEntity = entities.add(List.of(first.entityType(), first.entityId()));
      if (isEarliestOfEntity) {
        List<Input.Event> rest = new ArrayList<>(events);
        rest.remove(i);
        all = Stream.concat(all, orders(rest).map(order -> joined(List.of(first), order)));
      }
    }
    return all;
  }

  private static List<Object> joined(List<?> first, List<?> second) {
    return Stream.<Object>concat(first.stream(), second.stream()).toList();
  }

  private Run<S, E> run(List<?> when) {
    Run<S, E> run = new Run<>(manager, start, "given %s\nwhen %s".formatted(given, when));
    given.forEach(run::take);
    // Expectations see only what follows. Earlier commands are kept, because one may be refused.
    run.events.clear();
    run.sentByGiven = run.sent.size();
    when.forEach(run::take);
    return run;
  }

  /** One process that takes inputs. */
  private static final class Run<S, E> {
    final ProcessManager<S, E> manager;
    final String example;
    final List<E> events = new ArrayList<>();
    final List<Sent> sent = new ArrayList<>();
    final List<Message> waiting = new ArrayList<>(); // Deadlines and timed commands.
    final List<Sent> unanswered = new ArrayList<>();
    final Set<String> missedRefusals = new LinkedHashSet<>();
    @Nullable String processId;
    S state;
    Instant now;
    int sentByGiven; // The number of commands that expectations skip.
    boolean endsWhenAnswered;
    boolean hasEnded;

    Run(ProcessManager<S, E> manager, Instant start, String example) {
      this.manager = manager;
      this.example = example;
      this.state = manager.initialState();
      this.now = start;
    }

    void take(Object happening) {
      switch (happening) {
        case Duration time -> passTo(now.plus(time));
        case Refused refused -> {
          Sent command = lastSent(refused.command(), "refuse");
          react(new Input.Refusal<>(command.target(), command.command(), refused.reason()));
        }
        case Accepted accepted ->
            react(
                Input.accepted(
                    lastSent(accepted.command(), "accept").target(), accepted.command()));
        case Input.Event event when answeredBy(event).isEmpty() -> takeEvent(event);
        default -> react((Input) happening);
      }
    }

    private Sent lastSent(Object command, String verb) {
      return Stream.concat(sent.stream(), unanswered.stream()) // An unanswered one is preferred.
          .filter(one -> one.command().equals(command))
          .reduce((earlier, later) -> later)
          .orElseThrow(() -> failure("a command " + command + " to " + verb, sent));
    }

    /** Ignores an event of no process. The first other event sets the process of the example. */
    private void takeEvent(Input.Event event) {
      Optional<String> id = manager.processIdOf(event);
      if (id.isEmpty()) {
        return;
      } else if (processId == null) {
        processId = id.get();
      } else if (!id.get().equals(processId)) {
        throw failure("only events of process " + processId, event + " of process " + id.get());
      }
      react(event);
    }

    private void react(Input input) {
      Optional<Sent> answered = answeredBy(input);
      answered.ifPresent(unanswered::remove);
      if (input instanceof Input.Refusal && (hasEnded || !manager.reactsTo(input))) {
        noteMissedRefusal(answered.orElseThrow());
      }
      if (hasEnded || (endsWhenAnswered && answered.isEmpty())) {
        return;
      } else if (processId == null) {
        throw failure("an event that starts the process", input);
      }
      Step<S, E> step = manager.react(processId, state, input, now);
      for (E event : step.events()) {
        events.add(event);
        state = manager.evolve(state, event);
      }
      for (Message message : step.messages()) {
        if (message.due().isPresent()) {
          waiting.add(message);
        } else {
          Sent command = new Sent(message.target().orElseThrow(), message.payload());
          sent.add(command);
          unanswered.add(command);
        }
      }
      endsWhenAnswered |= step.endsWhenAnswered();
      hasEnded = step.ends() || (endsWhenAnswered && unanswered.isEmpty());
      if (hasEnded) {
        unanswered.stream().filter(this::hasOnRefused).forEach(this::noteMissedRefusal);
      }
    }

    private static Optional<Sent> answeredBy(Input input) {
      if (input instanceof Input.Refusal<?> refusal) {
        return Optional.of(new Sent(refusal.target(), refusal.payload()));
      }
      return input instanceof Input.Event accepted && accepted.entityType().isEmpty()
          ? Optional.of(new Sent(accepted.entityId(), accepted.payload()))
          : Optional.empty();
    }

    private boolean hasOnRefused(Sent one) {
      return manager.reactsTo(
          new Input.Refusal<>(one.target(), one.command(), new CommandRefusedException("any")));
    }

    private void noteMissedRefusal(Sent command) {
      String remedy =
          hasOnRefused(command)
              ? "the process has ended; use endWhenAnswered() in place of end()"
              : "the manager has no onRefused for it";
      missedRefusals.add("nobody can receive a refusal of %s: %s".formatted(command, remedy));
    }

    private void passTo(Instant end) {
      for (int fired = 0; fired < MAX_DEADLINES; fired++) {
        waiting.sort(Comparator.comparing(message -> message.due().orElseThrow()));
        if (waiting.isEmpty() || waiting.get(0).due().orElseThrow().isAfter(end)) {
          now = end;
          return;
        }
        Message message = waiting.remove(0);
        now = message.due().orElseThrow();
        deliver(message);
      }
      throw failure("at most " + MAX_DEADLINES + " deadlines", "more before " + end);
    }

    /** A message with a target is a command. Any other is a deadline of the process itself. */
    private void deliver(Message message) {
      if (message.target().isPresent()) {
        sent.add(new Sent(message.target().orElseThrow(), message.payload()));
      } else {
        react(new Input.Deadline(message.payload()));
      }
    }

    AssertionError failure(String expected, @Nullable Object found) {
      String notes = missedRefusals.isEmpty() ? "" : "\n" + String.join("\n", missedRefusals);
      return new AssertionError(
          "%s\nexpected %s\nbut got %s%s".formatted(example, expected, found, notes));
    }
  }

  /** The result of the inputs after {@code when}. Immutable. */
  public static final class Then<S, E> {
    private final List<Run<S, E>> runs;

    private Then(List<Run<S, E>> runs) {
      this.runs = runs;
      runs.stream().flatMap(run -> run.missedRefusals.stream()).distinct().forEach(LOG::warn);
    }

    /** Expects exactly these events of the process itself, in order. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public final Then<S, E> thenEvents(E... expected) {
      return expect("events", List.of(expected), run -> run.events);
    }

    /** Expects that an entity gets exactly these commands, in order. */
    public Then<S, E> thenSends(String target, Object... commands) {
      return expect(
          "commands",
          Stream.of(commands).map(command -> new Sent(target, command)).toList(),
          run -> sent(run).filter(one -> one.target().equals(target)).toList());
    }

    /** Expects no command to any entity. */
    public Then<S, E> thenSendsNothing() {
      return expect("commands", List.of(), run -> sent(run).toList());
    }

    /** Expects this state at the end. */
    public Then<S, E> thenState(S expected) {
      return expect("state", expected, run -> run.state);
    }

    /** Expects that the process has ended. */
    public Then<S, E> thenEnded() {
      return expect("a process that has", "ended", run -> run.hasEnded ? "ended" : "one that runs");
    }

    /**
     * Expects that every refusal reaches a handler, and that the process does not end while an
     * {@code onRefused} may still be needed.
     */
    public Then<S, E> thenMissesNoRefusal() {
      return expect("missed refusals:", 0, run -> run.missedRefusals.size());
    }

    private Stream<Sent> sent(Run<S, E> run) {
      return run.sent.stream().skip(run.sentByGiven);
    }

    private Then<S, E> expect(String what, Object expected, Function<Run<S, E>, Object> found) {
      for (Run<S, E> run : runs) {
        if (!Objects.equals(expected, found.apply(run))) {
          throw run.failure(what + " " + expected, found.apply(run));
        }
      }
      return this;
    }
  }
}
