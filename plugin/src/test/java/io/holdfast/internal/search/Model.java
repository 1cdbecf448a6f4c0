// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import java.util.List;
import java.util.function.Supplier;

/**
 * Production code in a modelled world, for a {@link Search}. Everything that can happen next is a
 * choice; taking the same choices again leads to the same state. All of that state must be
 * reachable from this object, and belong to it alone.
 */
public interface Model {
  /** Something that can happen next. It must change only what the model can reach. */
  record Choice(Supplier<String> label, Runnable action) {}

  /** A broken guarantee. Any method of a model may throw it. */
  final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Violation(String message) {
      super(message);
    }
  }

  List<Choice> choices();

  /** Takes a choice, and checks the invariants of every step. */
  void take(Choice choice);

  /** Checks the invariants of every state. The search undoes what this changes. */
  void check();

  /** Everything that can make a difference later. */
  String describe();

  /** The label of a choice, without the names of parts that a description does not tell apart. */
  default String labelAmongTwins(Choice choice) {
    return choice.label().get();
  }
}
