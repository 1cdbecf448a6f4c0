// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An append to several streams is in all of them or in none, and comes into all of them at one
 * moment: once an answer has shown it in one stream, no query that begins later finds another
 * stream without it. At that moment, each stream that it only looks at has the expected version. In
 * the end, all balances together are 0.
 *
 * <p>Each part is checked with the other appends of its stream, too. This class sees what the
 * streams say together.
 */
final class AppendAllCheck {
  /**
   * The evidence from one stream.
   *
   * @param there shows that its events are there; {@code null} if nobody has seen them
   * @param missing shows that they are not there in the end; {@code null} if nobody knows
   * @param notBefore the append cannot have come earlier; {@code null} for no limit
   * @param notAfter the append cannot have come later; {@code null} for no limit
   */
  private record View(
      @Nullable Evidence there,
      @Nullable Evidence missing,
      @Nullable Claim notBefore,
      @Nullable Claim notAfter) {}

  /** An append, and what its streams say. Attempts with the same events are the same append. */
  private static final class Append {
    final Op firstAttempt;
    final Map<String, View> views = new LinkedHashMap<>();

    Append(Op firstAttempt) {
      this.firstAttempt = firstAttempt;
    }
  }

  private final List<Append> appends = new ArrayList<>();
  private final Map<Long, Append> byOperation = new HashMap<>();
  private final Map<String, Op> balances = new TreeMap<>();
  private long total;
  private final Map<String, Findings> findings = new TreeMap<>();
  private boolean knowsAllBalances = true;

  AppendAllCheck(List<Op> appendsToSeveral) {
    Map<String, Append> byEvent = new HashMap<>();
    for (Op op : appendsToSeveral) {
      Append append = byEvent.get(firstEvent(op));
      if (append == null) {
        append = new Append(op);
        appends.add(append);
        byEvent.put(firstEvent(op), append);
      }
      byOperation.put(op.number(), append);
    }
  }

  /** All attempts of an append have the same one. Without events, there is only one attempt. */
  private static String firstEvent(Op op) {
    return ((Operation.AppendAll) op.operation())
        .parts().stream()
            .flatMap(part -> part.ids().stream())
            .findFirst()
            .orElseGet(() -> "operation " + op.number());
  }

  /** Adds what a stream says, when all its claims are made. */
  void add(StreamModel model) {
    String stream = model.history().id();
    boolean isAccount = false;
    for (Op op : model.history().ops()) {
      if (op.operation() instanceof Operation.Part part) {
        isAccount |= !part.ids().isEmpty();
        Append append = byOperation.get(op.number());
        if (append != null && !append.views.containsKey(stream)) {
          append.views.put(stream, view(part, model));
        }
      } else if (op.result() instanceof Result.Balance balance) {
        balances.put(stream, op);
        total += balance.amount();
      }
    }
    knowsAllBalances &= !isAccount || balances.containsKey(stream);
  }

  private static View view(Operation.Part part, StreamModel model) {
    if (part.ids().isEmpty()) {
      long version = part.expected().version();
      return new View(
          null, null, model.version.notBefore(version), model.version.reachedBy(version + 1));
    }
    String id = part.ids().get(0);
    Sighting first = model.order().of(id);
    if (first == null) {
      return new View(null, model.missing(id), null, null);
    }
    // Events that were deleted may have been appended once more, at another moment.
    boolean isDoubtful =
        model.order().isRepeated(id) || first.version() < model.deletedBelow(Op.NEVER);
    return new View(
        first.by(),
        null,
        isDoubtful ? null : model.version.notBefore(first.version()),
        isDoubtful ? null : model.version.reachedBy(first.version()));
  }

  /** After the last stream. */
  List<Violation> check() {
    appends.forEach(this::check);
    checkTotal();
    return findings.values().stream().flatMap(ofStream -> ofStream.all().stream()).toList();
  }

  private void check(Append append) {
    Op op = append.firstAttempt;
    Evidence there = null;
    Evidence missing = null;
    for (View view : append.views.values()) {
      there = there == null ? view.there() : there;
      missing = missing == null ? view.missing() : missing;
    }
    if (there != null && missing != null) {
      add(
          ViolationKind.PARTLY_STORED,
          op.stream(),
          "%s: its events are in stream '%s', and not in stream '%s'"
              .formatted(op.text(), there.stream(), missing.stream()),
          op,
          there,
          missing);
    } else if (there != null || op.result() != null) {
      checkMoment(append);
    }
  }

  /** Only compares the streams: the checks of each stream find its own contradictions. */
  private void checkMoment(Append append) {
    Claim begin = null;
    Claim end = null;
    String beginsIn = "";
    String endsIn = "";
    for (Map.Entry<String, View> view : append.views.entrySet()) {
      Claim notBefore = view.getValue().notBefore();
      Claim notAfter = view.getValue().notAfter();
      if (notBefore != null && (begin == null || notBefore.at() > begin.at())) {
        begin = notBefore;
        beginsIn = view.getKey();
      }
      if (notAfter != null && (end == null || notAfter.at() < end.at())) {
        end = notAfter;
        endsIn = view.getKey();
      }
    }
    if (begin != null && end != null && begin.at() > end.at() && !beginsIn.equals(endsIn)) {
      Op op = append.firstAttempt;
      add(
          ViolationKind.NOT_AT_ONCE,
          op.stream(),
          "%s: it was over in stream '%s' before it began in stream '%s'"
              .formatted(op.text(), endsIn, beginsIn),
          op,
          end.by(),
          begin.by());
    }
  }

  private void checkTotal() {
    if (knowsAllBalances && total != 0) {
      add(
          ViolationKind.TOTAL_CHANGED,
          balances.keySet().iterator().next(),
          String.format(
              Locale.ROOT, "the balances of %,d streams add up to %,d", balances.size(), total),
          balances.values().toArray(Evidence[]::new));
    }
  }

  private void add(ViolationKind kind, String stream, String text, @Nullable Evidence... evidence) {
    findings.computeIfAbsent(stream, Findings::new).add(kind, text, evidence);
  }
}
