// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.util.List;
import java.util.Optional;
import scala.collection.immutable.HashSet;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The fold of a process's stream. Its sets are persistent, so a change does not copy them.
 *
 * @param own the state of the application's functions
 * @param commands the ids of the untimed commands that have no answer yet
 * @param timed the same for deadlines and timed commands
 * @param length the number of folded events
 * @param stray the first event of a class that the manager does not declare. It is forgotten if an
 *     envelope follows, because it is then a message of another build
 */
record ProcessState<S>(
    S own,
    HashSet<String> commands,
    HashSet<String> timed,
    Phase phase,
    long firstVersion,
    long length,
    Optional<Stray> stray) {
  /** The event that has made the process this long. */
  record Stray(Class<?> type, long length) {}

  enum Phase {
    RUNNING,
    /** It takes only answers, and ends with the last one. */
    ENDING,
    ENDED
  }

  static final WorkflowEvent END_WHEN_ANSWERED =
      new ProcessCommandAnswered("end-when-answered", /* accepted= */ true);

  static <S> ProcessState<S> initial(S own, long firstVersion) {
    return new ProcessState<>(
        own, new HashSet<>(), new HashSet<>(), Phase.RUNNING, firstVersion, 0, Optional.empty());
  }

  /** All but the application's state, as in {@code RUNNING;17;ID,ID;ID}. The ids are UUIDs. */
  String toSnapshot() {
    return "%s;%s;%s;%s".formatted(phase, length, commands.mkString(","), timed.mkString(","));
  }

  static <S> ProcessState<S> restored(S own, String snapshot, long firstVersion) {
    String[] fields = snapshot.split(";", -1);
    return new ProcessState<>(
        own,
        setOf(fields[2]),
        setOf(fields[3]),
        Phase.valueOf(fields[0]),
        firstVersion,
        Long.parseLong(fields[1]),
        Optional.empty());
  }

  private static HashSet<String> setOf(String ids) {
    List<String> all = ids.isEmpty() ? List.of() : List.of(ids.split(",", -1));
    return HashSet.from(CollectionConverters.asScala(all));
  }

  List<String> commandIds() {
    return List.copyOf(CollectionConverters.asJava(commands));
  }

  List<String> timedIds() {
    return List.copyOf(CollectionConverters.asJava(timed));
  }

  boolean awaits(String id) {
    return commands.contains(id) || timed.contains(id);
  }

  ProcessState<S> after(WorkflowEvent event) {
    if (event instanceof ProcessCommandQueued queued) {
      return next(event, commands.incl(queued.id()), timed, phase);
    } else if (event instanceof ProcessDeadlineSet set) {
      return next(event, commands, timed.incl(set.id()), phase);
    } else if (event.equals(END_WHEN_ANSWERED)) {
      return next(event, commands, timed, Phase.ENDING);
    } else if (event instanceof ProcessCommandAnswered answered) {
      return next(event, commands.excl(answered.id()), timed.excl(answered.id()), phase);
    }
    return next(event, commands, timed, event instanceof ProcessEnded ? Phase.ENDED : phase);
  }

  private ProcessState<S> next(
      WorkflowEvent event, HashSet<String> untimed, HashSet<String> withTime, Phase now) {
    boolean isEnvelope = StoredMessage.idIn(event).isPresent();
    Optional<Stray> left = stray.filter(it -> !isEnvelope || it.length() < length);
    return new ProcessState<>(own, untimed, withTime, now, firstVersion, length + 1, left);
  }

  /** The state after a payload of the application. */
  ProcessState<S> afterPayload(S newOwn, Optional<Class<?>> undeclared) {
    Optional<Stray> first = stray.or(() -> undeclared.map(type -> new Stray(type, length + 1)));
    return new ProcessState<>(newOwn, commands, timed, phase, firstVersion, length + 1, first);
  }
}
