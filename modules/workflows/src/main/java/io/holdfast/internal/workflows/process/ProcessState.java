// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scala.collection.immutable.HashMap;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The fold of a process's stream. Its maps are persistent, so a change does not copy them.
 *
 * @param own the state of the application's functions
 * @param commands by id, the untimed commands and {@code WaitingInputs} that have no answer yet
 * @param timed the same for deadlines and timed commands
 * @param length the number of folded events
 * @param refusedAt the length after the last refusal
 * @param stray the first event that is erased, or of a class that the manager does not declare. It
 *     is forgotten if an envelope follows, because it is then a message
 */
public record ProcessState<S>(
    S own,
    HashMap<String, Queued> commands,
    HashMap<String, Queued> timed,
    Phase phase,
    long firstVersion,
    long length,
    long refusedAt,
    Optional<Stray> stray) {
  /**
   * The event that has made the process this long.
   *
   * @param type the stored type if it is erased, and otherwise the name of its class
   */
  record Stray(String type, boolean isErased, long length) {}

  /**
   * A message's place in the queue.
   *
   * @param declared the length of the process before its envelope
   * @param dueMillis 0 for an untimed command
   */
  public record Queued(String id, long declared, long dueMillis, boolean isCommand) {
    public static final Comparator<Queued> ORDER =
        Comparator.comparingLong(Queued::dueMillis).thenComparingLong(Queued::declared);
  }

  public enum Phase {
    RUNNING,
    /** It takes only answers, and ends with the last one. */
    ENDING,
    ENDED
  }

  public static final WorkflowEvent END_WHEN_ANSWERED =
      new ProcessCommandAnswered("end-when-answered", /* accepted= */ true);

  public static <S> ProcessState<S> initial(S own, long firstVersion) {
    return new ProcessState<>(
        own, new HashMap<>(), new HashMap<>(), Phase.RUNNING, firstVersion, 0, 0, Optional.empty());
  }

  /**
   * All but the application's state, as in {@code RUNNING;17;ID;ID;3:0:true,5:900000:false}. The
   * ids are UUIDs. The last field has their places, and release a2bd545d ignores it.
   */
  public String toSnapshot() {
    String places =
        Stream.concat(all(commands), all(timed))
            .map(it -> it.declared() + ":" + it.dueMillis() + ":" + it.isCommand())
            .collect(Collectors.joining(","));
    return "%s;%s;%s;%s;%s"
        .formatted(
            phase, length, String.join(",", commandIds()), String.join(",", timedIds()), places);
  }

  /** Empty for a snapshot without places. */
  public static <S> Optional<ProcessState<S>> restored(S own, String snapshot, long firstVersion) {
    String[] fields = snapshot.split(";", -1);
    if (fields.length < 5) {
      return Optional.empty();
    }
    Iterator<String> places = listOf(fields[4]).iterator();
    long length = Long.parseLong(fields[1]);
    return Optional.of(
        new ProcessState<>(
            own,
            queueOf(fields[2], places),
            queueOf(fields[3], places),
            Phase.valueOf(fields[0]),
            firstVersion,
            length,
            /* refusedAt= */ 0,
            Optional.empty()));
  }

  private static List<String> listOf(String field) {
    return field.isEmpty() ? List.of() : List.of(field.split(",", -1));
  }

  private static HashMap<String, Queued> queueOf(String ids, Iterator<String> places) {
    HashMap<String, Queued> queue = new HashMap<>();
    for (String id : listOf(ids)) {
      String[] place = places.next().split(":", -1);
      queue =
          with(
              queue,
              new Queued(
                  id,
                  Long.parseLong(place[0]),
                  Long.parseLong(place[1]),
                  Boolean.parseBoolean(place[2])));
    }
    return queue;
  }

  /** The memo of a failure repeats an envelope, which keeps its place. */
  private static HashMap<String, Queued> with(HashMap<String, Queued> queue, Queued added) {
    return queue.contains(added.id()) ? queue : queue.updated(added.id(), added);
  }

  private static Stream<Queued> all(HashMap<String, Queued> queue) {
    return CollectionConverters.asJavaCollection(queue.values()).stream();
  }

  public List<String> commandIds() {
    return all(commands).map(Queued::id).toList();
  }

  /** The untimed commands that wait behind an open one, in their order. */
  List<String> commandsBehind(String id) {
    long declared = commands.apply(id).declared();
    return all(commands)
        .filter(it -> it.isCommand() && it.declared() > declared)
        .sorted(Queued.ORDER)
        .map(Queued::id)
        .toList();
  }

  List<String> timedIds() {
    return all(timed).map(Queued::id).toList();
  }

  public boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  public boolean awaits(String id) {
    return commands.contains(id) || timed.contains(id);
  }

  /** A deadline of a process that no longer runs is neither delivered nor answered. */
  public boolean isToCome(String id) {
    return commands.contains(id)
        || (timed.contains(id) && (isRunning() || timed.apply(id).isCommand()));
  }

  public Stream<Queued> timedToCome() {
    return all(timed).filter(it -> isToCome(it.id()));
  }

  public Stream<Queued> droppedDeadlines() {
    return all(timed).filter(it -> !isToCome(it.id()));
  }

  /**
   * Whether a command, or a timed message that is due before a time, was declared at or after a
   * length.
   */
  public boolean hasDeclaredSince(long knownLength, long beforeMillis) {
    return Stream.concat(all(commands).filter(Queued::isCommand), timedToCome())
        .anyMatch(it -> it.declared() >= knownLength && it.dueMillis() < beforeMillis);
  }

  public boolean hasWaitingInput() {
    return all(commands).anyMatch(it -> !it.isCommand());
  }

  public ProcessState<S> after(WorkflowEvent event) {
    if (event instanceof ProcessCommandQueued queued) {
      return next(
          event,
          with(commands, new Queued(queued.id(), length, 0, !queued.target().isEmpty())),
          timed,
          phase);
    } else if (event instanceof ProcessDeadlineSet set) {
      return next(
          event,
          commands,
          with(timed, new Queued(set.id(), length, set.dueMillis(), !set.target().isEmpty())),
          phase);
    } else if (event.equals(END_WHEN_ANSWERED)) {
      return next(event, commands, timed, Phase.ENDING);
    } else if (event instanceof ProcessCommandAnswered answered) {
      return next(event, commands.removed(answered.id()), timed.removed(answered.id()), phase);
    }
    return next(event, commands, timed, event instanceof ProcessEnded ? Phase.ENDED : phase);
  }

  private ProcessState<S> next(
      WorkflowEvent event,
      HashMap<String, Queued> untimed,
      HashMap<String, Queued> withTime,
      Phase now) {
    boolean isEnvelope = StoredMessage.idIn(event).isPresent();
    boolean isRefusal = event instanceof ProcessCommandAnswered answer && !answer.accepted();
    Optional<Stray> left = stray.filter(it -> !isEnvelope || it.length() < length);
    return new ProcessState<>(
        own,
        untimed,
        withTime,
        now,
        firstVersion,
        length + 1,
        isRefusal ? length + 1 : refusedAt,
        left);
  }

  /** The state after a payload of the application. */
  ProcessState<S> afterPayload(S newOwn, Optional<Class<?>> undeclared) {
    Optional<Stray> first =
        stray.or(() ->
            undeclared.map(type -> new Stray(type.getName(), /* isErased= */ false, length + 1)));
    return with(newOwn, length + 1, first);
  }

  ProcessState<S> afterErased(String type) {
    return with(
        own,
        length + 1,
        stray.or(() -> Optional.of(new Stray(type, /* isErased= */ true, length + 1))));
  }

  /** Folds an erased event that no envelope follows, if the application has a function for it. */
  ProcessState<S> settled(Optional<BiFunction<S, String, S>> evolveErased) {
    return evolveErased.isPresent() && stray.isPresent() && stray.get().isErased()
        ? with(evolveErased.get().apply(own, stray.get().type()), length, Optional.empty())
        : this;
  }

  private ProcessState<S> with(S newOwn, long newLength, Optional<Stray> newStray) {
    return new ProcessState<>(
        newOwn, commands, timed, phase, firstVersion, newLength, refusedAt, newStray);
  }
}
