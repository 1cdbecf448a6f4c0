// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Operation.Command;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.chaos.history.Stock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandCheckTest {
  private static final Command REFILL = new Command("s", "refill", 2, 1, true, false);
  private static final Command OTHER_REFILL = new Command("s", "other refill", 2, 1, true, false);
  private static final Command SALE = new Command("s", "sale", -1, 2, true, true);
  private static final Command OTHER_SALE = new Command("s", "other sale", -1, 1, true, true);
  private static final Outcome UNKNOWN = new Outcome.Unknown("");

  private final SmallHistory history = new SmallHistory();
  private final List<Stock.Entry> ledger = new ArrayList<>();
  private Stock stock = Stock.EMPTY;

  /** The answer of a command whose events follow a state. */
  private static Result.Accepted decide(Command command, Stock before, Stock decidedOn) {
    List<Stock.Entry> entries = new ArrayList<>();
    Stock after = before;
    for (int part = 0; part < command.events(); part++) {
      Stock.Changed event = new Stock.Changed(command.id(), part, command.change(), decidedOn);
      after = after.after(event);
      entries.add(new Stock.Entry(new Event(after.version(), command.id() + part), event));
    }
    return new Result.Accepted(entries, after.version(), after);
  }

  private Result.Accepted store(Command command, Stock decidedOn) {
    Result.Accepted accepted = decide(command, stock, decidedOn);
    ledger.addAll(accepted.entries());
    stock = accepted.stock();
    return accepted;
  }

  private Result.Accepted store(Command command) {
    return store(command, stock);
  }

  private void call(long at, Command command, Result result) {
    history.call(at, at + 5, command, result);
  }

  private void lastRead() {
    history.call(1000, 1001, new Operation.ReadLedger("s"), new Result.Ledger(ledger));
  }

  @Test
  void acceptsRepeatsRefusalsAndLateEffects() {
    call(0, SALE, new Result.SoldOut(Stock.EMPTY));
    history.call(10, 15, REFILL, UNKNOWN);
    call(20, SALE, new Result.SoldOut(Stock.EMPTY));
    call(30, REFILL, store(REFILL));
    Result.Accepted sold = store(SALE);
    call(40, SALE, sold);
    call(41, OTHER_SALE, new Result.SoldOut(stock));
    history.call(50, 55, OTHER_REFILL, UNKNOWN);
    call(
        60, SALE, new Result.Accepted(sold.entries(), sold.version(), store(OTHER_REFILL).stock()));
    history.isFine();
    assertThat(history.check().notices()).singleElement().asString().contains("no last read");

    lastRead();
    history.isFine();
    assertThat(history.check().notices()).isEmpty();
    assertThat(Coverage.of(history.check().history()))
        .containsEntry("commands refused", 3L)
        .containsEntry("commands accepted after unknown", 1L);
  }

  @Test
  void findsARetryThatTookEffectAgain() {
    history.call(0, 5, REFILL, UNKNOWN);
    store(REFILL);
    call(10, REFILL, store(REFILL));
    lastRead();
    history.isFound(ViolationKind.DOUBLED, 1, 3);
  }

  @Test
  void findsTwoEffectsWithoutALastRead() {
    call(0, REFILL, store(REFILL));
    call(10, REFILL, store(REFILL));
    history.isFound(ViolationKind.DOUBLED, 1, 2);
  }

  @Test
  void findsALostCommand() {
    call(0, REFILL, decide(REFILL, stock, stock));
    call(0, OTHER_REFILL, store(OTHER_REFILL));
    lastRead();
    history.isFound(ViolationKind.LOST, 1, 3);
  }

  @Test
  void findsADecisionOnAnEventThatWasNeverStored() {
    history.call(0, 5, REFILL, UNKNOWN);
    Stock sameAmount = decide(REFILL, stock, stock).stock();
    call(0, OTHER_REFILL, store(OTHER_REFILL));
    call(0, SALE, store(SALE, sameAmount));
    lastRead();
    history.isFound(ViolationKind.WRONG_STATE, 4);
  }

  @Test
  void findsAnAnswerWithAStateThatNeverExisted() {
    call(0, REFILL, new Result.Accepted(store(REFILL).entries(), 1, new Stock(1, 7, 0)));
    lastRead();
    history.isFound(ViolationKind.WRONG_STATE, 1, 2);
  }

  @Test
  void findsAnAnswerWithTheStateBeforeItsEvents() {
    call(0, REFILL, new Result.Accepted(store(REFILL).entries(), 1, Stock.EMPTY));
    history.isFound(ViolationKind.WRONG_STATE, 1);
  }

  @Test
  void findsARefusalOnASaleThatWasNeverStored() {
    call(0, REFILL, store(REFILL));
    history.call(10, 15, SALE, UNKNOWN);
    call(10, OTHER_SALE, new Result.SoldOut(decide(SALE, stock, stock).stock()));
    lastRead();
    history.isFound(ViolationKind.REFUSED_WITHOUT_CAUSE, 3, 4);
  }

  @Test
  void findsARefusalOnAnOutdatedState() {
    call(0, REFILL, store(REFILL));
    call(10, SALE, new Result.SoldOut(Stock.EMPTY));
    lastRead();
    history.isFound(ViolationKind.REFUSED_WITHOUT_CAUSE, 1, 2);
  }

  @Test
  void findsARefusalOnAStateOfTheFuture() {
    call(0, REFILL, store(REFILL));
    call(20, SALE, store(SALE));
    call(10, OTHER_SALE, new Result.SoldOut(stock));
    lastRead();
    history.isFound(ViolationKind.REFUSED_WITHOUT_CAUSE, 2, 3);
  }

  @Test
  void findsARefusalWithEnoughInStock() {
    call(0, REFILL, store(REFILL));
    call(10, SALE, new Result.SoldOut(stock));
    history.isFound(ViolationKind.REFUSED_WITHOUT_CAUSE, 2);
  }

  @Test
  void findsTheRefusalOfARepeat() {
    call(0, REFILL, store(REFILL));
    history.call(10, 15, SALE, UNKNOWN);
    store(SALE);
    call(20, SALE, new Result.SoldOut(stock));
    lastRead();
    history.isFound(ViolationKind.REFUSED_WITHOUT_CAUSE, 3, 4);
  }

  @Test
  void findsARepeatWithAnotherVersion() {
    Result.Accepted first = store(REFILL);
    history.call(0, 5, REFILL, UNKNOWN);
    call(10, SALE, store(SALE));
    call(20, REFILL, new Result.Accepted(first.entries(), stock.version(), stock));
    history.isFound(ViolationKind.WRONG_VERSION, 3);
  }

  @Test
  void findsEventsThatNoCallExplains() {
    history.call(0, 5, REFILL, new Outcome.Unavailable(""));
    store(REFILL);
    store(OTHER_REFILL);
    history.call(10, 15, SALE, UNKNOWN);
    store(SALE);
    ledger.remove(3);
    lastRead();
    history.isFound(ViolationKind.REFUSED_BUT_STORED, 1, 3);
    history.isFound(ViolationKind.PHANTOM, 3);
    history.isFound(ViolationKind.TORN_BATCH, 2, 3);
  }

  @Test
  void findsCommandsInTheWrongOrder() {
    call(10, REFILL, store(REFILL));
    call(0, OTHER_REFILL, store(OTHER_REFILL));
    lastRead();
    history.isFound(ViolationKind.REORDERED, 1, 2);
  }

  @Test
  void findsAConsumerThatGetsAWrongEventAndMissesTheLast() {
    call(0, REFILL, store(REFILL));
    call(10, SALE, store(SALE));
    lastRead();
    history.add(new HistoryRecord.ConsumerStart(0, "r", "feed", "s", 0));
    history.add(new HistoryRecord.Delivery(90, "r", "s", 1, "another"));
    history.add(new HistoryRecord.CaughtUp(2000, "r"));
    history.isFound(ViolationKind.DELIVERY_PHANTOM, 3);
    history.isFound(ViolationKind.DELIVERY_MISSING, 3);
  }
}
