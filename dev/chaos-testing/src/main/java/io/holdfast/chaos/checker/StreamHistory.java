// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All that a history says of one stream. */
public final class StreamHistory {
  private final String id;
  private final List<Op> ops = new ArrayList<>();
  private final Map<Consumer, List<Delivered>> deliveries = new HashMap<>();

  StreamHistory(String id) {
    this.id = id;
  }

  public String id() {
    return id;
  }

  /** In no order. */
  public List<Op> ops() {
    return ops;
  }

  /** Those of each consumer in their order. */
  public Map<Consumer, List<Delivered>> deliveries() {
    return deliveries;
  }

  List<Delivered> deliveriesTo(Consumer consumer) {
    return deliveries.getOrDefault(consumer, List.of());
  }

  void add(Op op) {
    ops.add(op);
  }

  void add(Delivered delivered) {
    deliveries.computeIfAbsent(delivered.consumer(), none -> new ArrayList<>()).add(delivered);
  }

  /** Whether the last read has come to the end of the stream. */
  boolean hasLastRead() {
    return ops.stream()
        .anyMatch(op ->
            op.isLastRead()
                && (op.result() instanceof Result.State
                    || op.result() instanceof Result.Ledger
                    || (op.result() instanceof Result.Events page && page.continueFrom() == 0)));
  }

  /** Whether there are operations of that kind, and the last one has no result. */
  boolean lacksLastAnswer(Class<? extends Operation> kind) {
    return ops.stream()
        .filter(op -> kind.isInstance(op.operation()))
        .max(Comparator.comparingLong(Op::invokedAt))
        .filter(op -> op.result() == null)
        .isPresent();
  }

  /** Whether commands write the stream. */
  boolean isStock() {
    return ops.stream().anyMatch(op -> op.operation() instanceof Operation.OnStock);
  }

  /** Whether the id is that of a durable state. */
  boolean isState() {
    return !ops.isEmpty() && ops.get(0).operation() instanceof Operation.OnState;
  }
}
