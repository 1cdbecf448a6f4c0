// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.workflows.process.ProcessState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One reaction of a process: its context and its effects. A function of a {@link ProcessManager}
 * gets a step without effects, and returns it with events, commands and deadlines added. These are
 * stored together, and carried out afterwards. Immutable: each method returns a new step.
 *
 * <pre>{@code
 * (step, paid) -> step.record(new Started()).send(step.processId(), new Ship())
 * }</pre>
 *
 * <p>A time may be from 1970 to the year 9999. One in the past is due immediately. A method that
 * gets a time outside this range, or a message that the manager has not declared, throws an {@link
 * IllegalArgumentException}.
 *
 * @param <S> the type of the process's state
 * @param <E> the type of the process's own events
 */
public final class Step<S, E> {
  private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999Z");

  /** The facts from which a step begins. */
  record Start<S, E>(
      ProcessManager<S, E> manager, String processId, String sourceId, Instant time, S state) {}

  /** The newest addition first, so that a step with many messages is not copied for each. */
  private record Added<T>(T item, @Nullable Added<T> before) {
    static <T> List<T> list(@Nullable Added<T> newest) {
      Deque<T> all = new ArrayDeque<>();
      for (Added<T> next = newest; next != null; next = next.before()) {
        all.addFirst(next.item());
      }
      return List.copyOf(all);
    }
  }

  private final Start<S, E> start;
  private final @Nullable Added<E> events;
  private final @Nullable Added<Message> messages;
  private final ProcessState.Phase phase;

  Step(Start<S, E> start) {
    this(start, null, null, ProcessState.Phase.RUNNING);
  }

  private Step(
      Start<S, E> start,
      @Nullable Added<E> events,
      @Nullable Added<Message> messages,
      ProcessState.Phase phase) {
    this.start = start;
    this.events = events;
    this.messages = messages;
    this.phase = phase;
  }

  /** The id of this process. */
  public String processId() {
    return start.processId();
  }

  /**
   * The id of the entity that has stored the event or answered the command. For a deadline, it is
   * the id of this process.
   */
  public String sourceId() {
    return start.sourceId();
  }

  /**
   * The time of the input: when the event was recorded, the deadline was due, or the command was
   * answered. Delays count from here, so a process that is behind keeps its deadlines.
   */
  public Instant time() {
    return start.time();
  }

  /** The state before this step. */
  public S state() {
    return start.state();
  }

  /** Adds an event of the process itself, which changes its state. */
  public Step<S, E> record(E event) {
    return new Step<>(start, new Added<>(requireNonNull(event, "event"), events), messages, phase);
  }

  /**
   * Sends a command. The commands of a process are sent in order, each after the outcome of the one
   * before. After a refusal, they follow only if {@link ProcessManager#onRefused} receives it. To
   * send one only if another is accepted, use {@link ProcessManager#onAccepted}.
   *
   * @param target the id that the command's service takes
   * @param command of a class that the manager {@linkplain ProcessManager#sends sends}
   */
  public Step<S, E> send(String target, Object command) {
    return command(target, command, Optional.empty());
  }

  /**
   * Sends a command at the given time, even if the process has ended by then. A refusal is final,
   * and no function gets it, so the decider simply refuses a command that no longer matters.
   */
  public Step<S, E> sendAt(Instant time, String target, Object command) {
    return command(target, command, Optional.of(checked(time)));
  }

  /** Like {@link #sendAt}, after a delay from {@link #time}. */
  public Step<S, E> sendAfter(Duration delay, String target, Object command) {
    return sendAt(after(delay), target, command);
  }

  /**
   * Delivers a message to this process at the given time, unless it has ended by then. There is no
   * way to cancel it: the function for the message looks at the state.
   *
   * @param message of a class that {@link ProcessManager#onDeadline} names
   */
  public Step<S, E> schedule(Instant time, Object message) {
    start.manager().requireDeadline(requireNonNull(message, "message"));
    return with(new Message(message, Optional.empty(), Optional.of(checked(time))));
  }

  /** Like {@link #schedule(Instant, Object)}, after a delay from {@link #time}. */
  public Step<S, E> schedule(Duration delay, Object message) {
    return schedule(after(delay), message);
  }

  /**
   * Ends the process. Its commands are still sent, but it ignores all later inputs, including their
   * refusals. To get those, use {@link #endWhenAnswered}.
   */
  public Step<S, E> end() {
    return new Step<>(start, events, messages, ProcessState.Phase.ENDED);
  }

  /**
   * Ends the process as soon as all commands sent with {@link #send} have been answered. Until then
   * it reacts to these answers, and may send further commands, but it ignores events and deadlines.
   */
  public Step<S, E> endWhenAnswered() {
    return new Step<>(start, events, messages, ProcessState.Phase.ENDING);
  }

  /** The events that were added, in order. */
  public List<E> events() {
    return Added.list(events);
  }

  /** The commands and deadlines that were added, in order. */
  public List<Message> messages() {
    return Added.list(messages);
  }

  /** Whether the process ends with this step. */
  public boolean ends() {
    return phase == ProcessState.Phase.ENDED;
  }

  /** Whether the step asks to {@link #endWhenAnswered}. */
  public boolean endsWhenAnswered() {
    return phase == ProcessState.Phase.ENDING;
  }

  private Step<S, E> command(String target, Object command, Optional<Instant> due) {
    start.manager().requireCommand(requireNonNull(command, "command"));
    return with(new Message(command, Optional.of(requireNonNull(target, "target")), due));
  }

  private Step<S, E> with(Message message) {
    return new Step<>(start, events, new Added<>(message, messages), phase);
  }

  private Instant after(Duration delay) {
    if (requireNonNull(delay, "delay").compareTo(Duration.between(time(), LATEST)) > 0
        || delay.compareTo(Duration.between(time(), Instant.EPOCH)) < 0) {
      throw outOfRange("%s after %s".formatted(delay, time()));
    }
    return time().plus(delay);
  }

  private Instant checked(Instant time) {
    if (requireNonNull(time, "time").isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
      throw outOfRange(time);
    }
    return time;
  }

  private IllegalArgumentException outOfRange(Object time) {
    return new IllegalArgumentException(
        "process '%s' has a deadline at %s, but times must be from %s to %s; for \"never\", set no deadline"
            .formatted(start.manager().name(), time, Instant.EPOCH, LATEST));
  }
}
