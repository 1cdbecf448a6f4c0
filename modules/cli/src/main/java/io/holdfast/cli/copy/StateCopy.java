// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.internal.cassandra.DurableStateStorage;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;

/** Copies durable states, each with its revision. A deletion is a revision, too. Thread-safe. */
final class StateCopy {
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

  private final DurableStateStorage originals;
  private final DurableStateStorage copies;
  private final WritingNode target;

  StateCopy(LocalNode source, WritingNode target) {
    this.originals = source.states();
    this.copies = target.node().states();
    this.target = target;
  }

  /**
   * Returns false if the target already has the latest revision. Can be retried after a failure.
   *
   * @throws DamageException if a row fails its checksum, or the target has a state of its own
   */
  boolean run(String id) {
    DurableStateRow original = Answers.get(originals.recover(id, Use.byNode()));
    DurableStateRow earlier = Answers.get(copies.recover(id, Use.byNode()));
    if (original.revision() == 0 || original.equals(earlier)) {
      return false;
    } else if (earlier.revision() >= original.revision()) {
      throw new DamageException(
          id,
          "the target has another state at revision %s, and the original has revision %s"
              .formatted(earlier.revision(), original.revision()));
    }
    target.reads().count(1);
    if (Answers.get(
            copies.write(original, earlier.revision(), WRITE_TIMEOUT, target.writer()::writeState))
        .isPresent()) {
      throw new StorageException("its write to the target was refused: copy again", Effect.NONE);
    }
    return true;
  }
}
