// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import io.holdfast.feed.FeedOffset;
import io.holdfast.it.life.Orders.Mark;
import io.holdfast.it.life.Orders.NewPlaced;
import io.holdfast.it.life.Orders.Placed;
import io.holdfast.it.life.Orders.Status;
import io.holdfast.it.life.Wallets.Billed;
import io.holdfast.it.life.Wallets.Post;
import io.holdfast.it.life.Wallets.Posted;
import io.holdfast.it.life.Wallets.Purpose;
import io.holdfast.it.life.Wallets.Review;
import io.holdfast.it.life.Wallets.WriteOff;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** The shop's process managers. */
final class Managers {
  static final long BONUS_CENTS = 5;

  enum Phase {
    OPEN,
    PAID,
    EXPIRED
  }

  record Progress(Phase phase) {}

  /** Has the name, so that the streams of processes hold personal data, too. */
  record Timeout(String customer, String name) implements Personal {
    @Override
    public Timeout redacted() {
      return new Timeout(customer, "");
    }
  }

  record Reminder() {}

  /** A payment ships the order, the timeout cancels it, and a payment after that is refunded. */
  static final ProcessManager<Phase, Progress> CHECKOUT =
      ProcessManager.named("Checkout", Phase.OPEN, Progress.class, (before, next) -> next.phase())
          .sends(Mark.class, Post.class)
          .on("Order", Placed.class, Managers::placed)
          .on("Wallet", Posted.class, Managers::paidOrder, Managers::paid)
          .onDeadline(
              Timeout.class,
              (step, timeout) ->
                  step.state() == Phase.OPEN
                      ? mark(step.record(new Progress(Phase.EXPIRED)), Status.CANCELLED)
                      : step);

  static final ProcessManager<Phase, Progress> CHECKOUT_WITH_REMINDER =
      CHECKOUT.onDeadline(Reminder.class, (step, reminder) -> mark(step, Status.REMINDED));

  /** Tries once to collect a fee. A refused one is written off, unless it was deferred. */
  static final ProcessManager<Void, Void> BILLING =
      ProcessManager.named("Billing")
          .sends(Wallets.Command.class)
          .on("Wallet", Billed.class, Billed::bill, Managers::billed)
          .onRefused(
              Post.class,
              (step, refusal) -> step.send(refusal.target(), new WriteOff(step.processId())).end());

  /** Pays a bonus for each order since the promotion began. */
  static final ProcessManager<Void, Void> PROMOTION =
      ProcessManager.named("Promotion")
          .from(FeedOffset.now())
          .sends(Post.class)
          .on(
              "Order",
              Placed.class,
              (step, placed) ->
                  step.send(
                          placed.customer(), new Post(Purpose.BONUS, step.processId(), BONUS_CENTS))
                      .end());

  private Managers() {}

  private static Step<Phase, Progress> placed(Step<Phase, Progress> step, Placed placed) {
    var waiting = step.schedule(placed.payBy(), new Timeout(placed.customer(), placed.name()));
    return placed instanceof NewPlaced added && added.wantsReminder()
        ? waiting.schedule(placed.payBy().minusSeconds(1), new Reminder())
        : waiting;
  }

  private static @Nullable String paidOrder(Posted posted) {
    return posted.purpose() == Purpose.PAYMENT ? posted.reference() : null;
  }

  private static Step<Phase, Progress> paid(Step<Phase, Progress> step, Posted payment) {
    return step.state() == Phase.OPEN
        ? mark(step.record(new Progress(Phase.PAID)), Status.SHIPPED)
        : step.send(step.sourceId(), new Post(Purpose.REFUND, step.processId(), -payment.cents()));
  }

  private static Step<Phase, Progress> mark(Step<Phase, Progress> step, Status status) {
    return step.send(step.processId(), new Mark(status));
  }

  private static Step<Void, Void> billed(Step<Void, Void> step, Billed billed) {
    Post debit = new Post(Purpose.FEE, billed.bill(), -billed.cents());
    if (!billed.deferred()) {
      return step.send(step.sourceId(), debit);
    }
    // As in a busy service, another deadline still waits in the minute of the debit.
    Instant due = step.time().plusMillis(50);
    Instant endOfMinute = due.truncatedTo(ChronoUnit.MINUTES).plusMillis(59_999);
    return step.sendAt(endOfMinute, step.sourceId(), new Review())
        .sendAt(due, step.sourceId(), debit);
  }
}
