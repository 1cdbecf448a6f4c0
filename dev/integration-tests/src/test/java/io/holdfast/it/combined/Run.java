// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.eventstore.EventStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One execution of a program. */
final class Run {
  /**
   * A failed run.
   *
   * @param program up to the step that has failed
   */
  record Failure(Program program, Throwable cause) {}

  private final Program program;
  private final Node node;
  private final History history;
  private final ReadModel model;
  private final Reader reader;
  private final Operator operator;
  private EventStore store;
  private Commands commands;

  /** Whether the streams have had another node. The feed may repeat events from then on. */
  private boolean hasMoved;

  private Run(Program program, Node node, ReadModel model) {
    this.program = program;
    this.node = node;
    this.model = model;
    this.history = new History(node.newEntityType(), program.upcasters());
    this.reader = new Reader(history, program.selection());
    this.store = Orders.start(node.storeBuilder(), program.upcasters());
    this.commands = new Commands(store, history);
    this.operator =
        new Operator(
            program, history, Subscriber.start(node, store, program, history.entityType, model));
  }

  static Optional<Failure> of(Program program, Node node) {
    Optional<Counts> counts =
        program.handler() == Program.Handler.TRANSACTIONS
            ? Optional.of(new Counts())
            : Optional.empty();
    int begun = 0;
    try {
      Run run =
          new Run(
              program,
              node,
              new ReadModel(
                  counts, program.steps().stream().anyMatch(Step.Erase.class::isInstance)));
      run.operator.settle();
      for (Step step : program.steps()) {
        begun++;
        run.take(step);
      }
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      return Optional.of(new Failure(program.with(program.steps().subList(0, begun)), e));
    } finally {
      counts.ifPresent(Counts::close);
    }
  }

  private void take(Step step) {
    if (step instanceof Step.Read read) {
      reader.read(store, read);
    } else if (step instanceof Step.Follow follow) {
      reader.follow(node, store, follow.events(), hasMoved);
    } else {
      change(step);
      operator.settle();
    }
    if (step instanceof Step.Midway midway && midway.meanwhile() instanceof Step.Stop) {
      afterStop();
    }
  }

  private void change(Step step) {
    Writer writer = new Writer(store, history);
    switch (step) {
      case Step.Append append -> writer.append(append).ifPresent(operator::awaitHandled);
      case Step.Transaction transaction -> writer.append(transaction);
      case Step.Truncate truncate -> writer.truncate(truncate);
      case Step.Delete delete -> writer.delete(delete);
      case Step.Erase erase -> {
        writer.erase(erase);
        commands = new Commands(store, history); // A service may remember erased data for 30 s.
      }
      case Step.Pay pay -> commands.pay(pay);
      case Step.Ship ship -> commands.ship(ship);
      case Step.Midway midway -> {
        operator.pause();
        writer.append(midway.append()).ifPresent(operator::awaitHandled);
        operator.midway(midway.choice(), () -> operate(midway.meanwhile()));
      }
      default -> operate(step);
    }
  }

  private void operate(Step step) {
    switch (step) {
      case Step.Pause _ -> operator.pause();
      case Step.Resume _ -> operator.resume();
      case Step.Rebuild rebuild -> operator.rebuild(rebuild);
      case Step.Replay replay -> operator.replay(replay);
      case Step.Discard discard -> operator.discard(discard.choice());
      case Step.Rescale rescale -> operator.rescale(rescale.instances());
      default -> stop(((Step.Stop) step).isOrderly());
    }
  }

  private void stop(boolean isOrderly) {
    model.mayRepeat = hasMoved || (!isOrderly && model.counts.isEmpty());
    if (node.restart(isOrderly)) {
      model.mayRepeat = hasMoved || !isOrderly;
      hasMoved = true;
      store = Orders.start(node.storeBuilder(), program.upcasters());
      commands = new Commands(store, history);
      operator.restarted(Subscriber.start(node, store, program, history.entityType, model));
    }
  }

  /**
   * The lag counts a repetition that an instance leaves out, until another event follows. So each
   * stream that has moved gets events for every filter.
   */
  private void afterStop() {
    model.mayRepeat = hasMoved;
    if (hasMoved) {
      List<Step.Event> events =
          List.of(
              new Step.Event(Orders.Type.PAID, 0, true, Set.of()),
              new Step.Event(Orders.Type.SHIPPED, 0, true, Set.of()));
      for (int stream = 0; stream < Program.STREAMS; stream++) {
        change(new Step.Append(stream, events, Step.Condition.CURRENT_VERSION, false));
      }
      operator.settle();
    }
  }
}
