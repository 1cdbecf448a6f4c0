// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.it.workflows.GeneratedManager.Stepped;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.Message;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A process of a {@link GeneratedManager} without a store, faults or delays. */
final class ReferenceProcess {
  final List<String> visitors = new ArrayList<>();

  private final String id;
  private final List<Message> queue = new ArrayList<>();
  private int state;
  private boolean takesInputs = true;
  private boolean takesAnswers = true;
  private boolean isParked;

  ReferenceProcess(String id) {
    this.id = id;
  }

  void take(ProcessManager<Integer, Stepped> build, Input input, Instant time) {
    if (takesInputs) {
      react(build, input, time);
    }
  }

  private void react(ProcessManager<Integer, Stepped> build, Input input, Instant time) {
    Step<Integer, Stepped> step = build.react(id, state, input, time);
    state += step.events().size();
    takesAnswers &= !step.ends();
    takesInputs &= takesAnswers && !step.endsWhenAnswered();
    queue.addAll(step.messages());
    queue.sort(Comparator.comparing(message -> message.due().orElse(Instant.MIN)));
  }

  void runUntil(ProcessManager<Integer, Stepped> build, Instant now) {
    while (!isParked && !queue.isEmpty() && !queue.get(0).due().orElse(now).isAfter(now)) {
      Message next = queue.remove(0);
      if (!(next.payload() instanceof Visit visit)) {
        take(build, new Input.Deadline(next.payload()), next.due().orElseThrow());
        continue;
      }
      Input answer =
          new Input.Refusal<>(
              GeneratedManager.LOCKED, visit, new CommandRefusedException("locked"));
      if (next.target().orElseThrow().equals(id)) {
        visitors.add(visit.visitor());
        answer = Input.accepted(id, visit);
      } else if (next.due().isEmpty() && !takesAnswers) {
        isParked = queue.stream().anyMatch(later -> later.due().isEmpty());
      }
      if (next.due().isEmpty() && takesAnswers) {
        react(build, answer, now);
      }
    }
  }
}
