// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.internal.fence.Decision;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Stores a lost commit again. {@link LostDecisions} has found its proof. */
record StoreCommit(List<Finding> findings, UUID transaction) implements Mend {
  @Override
  public String change() {
    return "store the commit of transaction " + transaction;
  }

  @Override
  public Deletion deletion(Reads reads) {
    return Deletion.NOTHING;
  }

  /** The takeover of another of its streams would abort the transaction. */
  @Override
  public boolean comesFirst() {
    return true;
  }

  @Override
  public Optional<String> apply(WritingNode node) {
    if (node.change(() -> node.storage().decide(transaction, Decision.COMMIT)) != Decision.COMMIT) {
      return Optional.of("a takeover has aborted it since; restore all tables of one backup");
    }
    if (!node.reads().get(keyspace -> keyspace.hasCommit(transaction))) {
      throw new HiddenChangeException("the transaction is still undecided");
    }
    return Optional.empty();
  }
}
