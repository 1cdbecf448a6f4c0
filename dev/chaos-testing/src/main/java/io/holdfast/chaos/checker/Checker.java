// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds what is wrong in a history. */
public final class Checker {
  private Checker() {}

  /**
   * Checks a file.
   *
   * @throws io.holdfast.chaos.history.UnusableHistoryException if it is no history, or contradicts
   *     itself
   */
  public static Report check(Path file) {
    return check(RecordedHistory.load(file));
  }

  /**
   * Checks a history.
   *
   * @throws io.holdfast.chaos.history.UnusableHistoryException if two appends share an event id
   */
  public static Report check(RecordedHistory history) {
    List<Violation> violations = new ArrayList<>();
    AppendAllCheck appendsToSeveral = new AppendAllCheck(history.appendsToSeveral());
    List<Op> catchUps = HandledCheck.catchUps(history);
    for (StreamHistory stream : history.streams()) {
      if (stream.isState()) {
        violations.addAll(new StateCheck(stream).check(history));
        continue;
      }
      StreamModel model = new StreamModel(stream, history.faults());
      if (stream.isStock()) {
        new CommandCheck(model).check();
      } else {
        check(model, history);
        appendsToSeveral.add(model);
      }
      checkConsumers(model, history, catchUps);
      violations.addAll(model.findings.all());
    }
    violations.addAll(appendsToSeveral.check());
    violations.addAll(ObservationCheck.checkLogsAndStops(history));
    violations.addAll(new WaitCheck(history).check());
    violations.sort(Comparator.comparing(Violation::kind).thenComparingLong(Violation::at));
    return Report.of(history, violations);
  }

  private static void check(StreamModel model, RecordedHistory history) {
    OrderCheck order = new OrderCheck(model);
    order.putTogether();
    List<Answer> answers = Answers.of(model);
    order.check();
    CountCheck.check(model);
    new ExpectationCheck(model).check();
    new MomentCheck(model).check(answers);
    new ReadCheck(model).check();
    new ChangeCheck(model).check();
    new QueryCheck(model).check();
    ObservationCheck.checkErasures(history, model);
  }

  private static void checkConsumers(
      StreamModel model, RecordedHistory history, List<Op> catchUps) {
    for (Consumer consumer : history.consumers()) {
      if (consumer.wants(model.history().id())) {
        new DeliveryCheck(model, consumer).check();
        new HandledCheck(model, consumer, catchUps).check();
        if (consumer.isRebuild()) {
          RebuildCheck.check(model, consumer);
          RepeatCheck.check(history, model.history(), consumer, model.findings);
        }
      }
    }
  }
}
