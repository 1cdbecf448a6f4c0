// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Result;
import io.holdfast.chaos.history.Stock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Commands to a stock act as if they ran one at a time. Each takes effect at most once, on the
 * state that the events before it have left. A refusal rests on a state that the stream had during
 * the call.
 *
 * <p>The last read gives all states that ever existed, because nothing is deleted. Without that
 * read, only the answers are compared with each other. Events after it are not checked.
 */
final class CommandCheck {
  private final StreamModel model;
  private final Findings findings;

  /** All calls of each command, by its id, in the order of their invocations. */
  private final Map<String, List<Op>> calls = new HashMap<>();

  /** The stored states, by version. */
  private final List<Stock> states = new ArrayList<>(List.of(Stock.EMPTY));

  /** The stored events of each command. */
  private final Map<String, List<Stock.Entry>> stored = new HashMap<>();

  private final Map<String, Op> firstAccepted = new HashMap<>();
  private @Nullable Op lastRead;

  CommandCheck(StreamModel model) {
    this.model = model;
    this.findings = model.findings;
  }

  void check() {
    List<Op> ops = new ArrayList<>(model.history().ops());
    ops.sort(Comparator.comparingLong(Op::invokedAt));
    for (Op op : ops) {
      if (op.operation() instanceof Operation.Command command) {
        calls.computeIfAbsent(command.id(), id -> new ArrayList<>()).add(op);
      }
    }
    for (Op op : ops) {
      if (lastRead == null && op.result() instanceof Result.Ledger ledger) {
        lastRead = op;
        ledger.entries().forEach(entry -> addStored(entry, op));
        stored.forEach((id, entries) -> checkStored(id, entries, op));
      }
    }
    for (Op op : ops) {
      if (op.operation() instanceof Operation.Command command) {
        if (op.result() instanceof Result.Accepted accepted) {
          checkAccepted(op, command, accepted);
        } else if (op.result() instanceof Result.SoldOut refusal) {
          checkRefusal(op, command, refusal.stock());
        }
      }
    }
    model.version.contradictions(this::contradict);
    model.history().deliveries().values().forEach(all -> all.forEach(this::checkDelivered));
  }

  private void addStored(Stock.Entry entry, Op read) {
    Stock before = states.get(states.size() - 1);
    Stock.Changed payload = entry.payload();
    if (entry.event().version() != states.size()) {
      findings.add(
          ViolationKind.GAP,
          "%s follows version %s".formatted(entry.event(), before.version()),
          read);
    } else if (payload.part() == 0 && !payload.decidedOn().equals(before)) {
      findings.add(
          ViolationKind.WRONG_STATE,
          "command %s was decided on %s, and is stored after %s"
              .formatted(payload.command(), payload.decidedOn(), before),
          read);
    }
    states.add(before.after(payload));
    stored.computeIfAbsent(payload.command(), id -> new ArrayList<>()).add(entry);
    model.order().see(new Sighting(entry.event().version(), entry.event().id(), read));
  }

  private void checkStored(String id, List<Stock.Entry> entries, Op read) {
    List<Op> all = calls.getOrDefault(id, List.of());
    String text = "command %s has the events at versions %s".formatted(id, versions(entries));
    if (all.isEmpty()) {
      findings.add(ViolationKind.PHANTOM, text + ", and nobody has sent it", read);
      return;
    }
    long first = entries.get(0).event().version();
    int events = ((Operation.Command) all.get(0).operation()).events();
    if (entries.stream().map(entry -> entry.payload().part()).distinct().count() < entries.size()) {
      findings.add(ViolationKind.DOUBLED, text, all.get(0), read);
    } else if (entries.size() != events
        || entries.stream()
            .anyMatch(one -> one.event().version() != first + one.payload().part())) {
      findings.add(ViolationKind.TORN_BATCH, text, all.get(0), read);
    }
    all.stream()
        .filter(op -> op.outcome().mayHaveTakenPlace() && !(op.result() instanceof Result.SoldOut))
        .findFirst()
        .ifPresentOrElse(
            op -> model.version.atMost(first - 1, op.invokedAt(), op),
            () -> findings.add(ViolationKind.REFUSED_BUT_STORED, text, all.get(0), read));
  }

  private void checkAccepted(Op op, Operation.Command command, Result.Accepted accepted) {
    List<Stock.Entry> told = accepted.entries();
    Op first = firstAccepted.putIfAbsent(command.id(), op);
    if (first != null
        && first.result() instanceof Result.Accepted other
        && !other.entries().equals(told)) {
      findings.add(ViolationKind.DOUBLED, "two calls of one command got other events", first, op);
    }
    if (told.size() != command.events()
        || told.get(told.size() - 1).event().version() != accepted.version()) {
      findings.add(ViolationKind.WRONG_VERSION, op.text() + ": these are not its events", op);
      return;
    }
    long shown = accepted.stock().version();
    if (command.once() ? shown < accepted.version() : shown != accepted.version()) {
      findings.add(ViolationKind.WRONG_STATE, op.text() + ": that is not its state", op);
    }
    model.version.atLeast(accepted.version(), op.completedAt(), op);
    if (lastRead == null) {
      return;
    }
    List<Stock.Entry> entries = stored.get(command.id());
    if (entries == null) {
      findings.add(ViolationKind.LOST, op.text() + ": the stream lacks its events", op, lastRead);
    } else if (!entries.containsAll(told)) {
      findings.add(
          ViolationKind.WRONG_VERSION,
          "%s: the stream has other events of it, at %s".formatted(op.text(), versions(entries)),
          op,
          lastRead);
    } else if (!existed(accepted.stock())) {
      findings.add(
          ViolationKind.WRONG_STATE, op.text() + ": that state never existed", op, lastRead);
    }
  }

  private void checkRefusal(Op op, Operation.Command command, Stock seen) {
    List<Stock.Entry> entries = stored.get(command.id());
    if (seen.allows(command)) {
      findings.add(ViolationKind.REFUSED_WITHOUT_CAUSE, op.text() + ": that is enough", op);
    } else if (lastRead != null && !existed(seen)) {
      findings.add(
          ViolationKind.REFUSED_WITHOUT_CAUSE,
          op.text() + ": that state never existed",
          op,
          lastRead);
    } else if (entries != null && entries.get(0).event().version() <= seen.version()) {
      findings.add(
          ViolationKind.REFUSED_WITHOUT_CAUSE,
          "%s: it had taken effect at %s".formatted(op.text(), versions(entries)),
          op,
          lastRead);
    } else {
      model.version.atMost(seen.version(), op.invokedAt(), op);
      model.version.atLeast(seen.version(), op.completedAt(), op);
    }
  }

  private boolean existed(Stock stock) {
    return stock.version() < states.size() && states.get((int) stock.version()).equals(stock);
  }

  private void contradict(Claim lower, Claim upper) {
    findings.add(
        isRefusal(lower) || isRefusal(upper)
            ? ViolationKind.REFUSED_WITHOUT_CAUSE
            : ViolationKind.REORDERED,
        "the version was at least %s, and a later call was decided at version %s"
            .formatted(lower.value(), upper.value()),
        lower.by(),
        upper.by());
  }

  private static boolean isRefusal(Claim claim) {
    return claim.by() instanceof Op op && op.result() instanceof Result.SoldOut;
  }

  private void checkDelivered(Delivered one) {
    Sighting other = model.order().see(new Sighting(one.version(), one.id(), one));
    if (other != null) {
      findings.add(
          ViolationKind.DELIVERY_PHANTOM,
          "%s, but that version is event %s".formatted(one.text(), other.id()),
          one,
          other.by());
    }
  }

  private static List<Long> versions(List<Stock.Entry> entries) {
    return entries.stream().map(entry -> entry.event().version()).toList();
  }
}
