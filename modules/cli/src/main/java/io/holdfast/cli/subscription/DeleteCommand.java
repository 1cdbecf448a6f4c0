// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "delete",
    description = "Stops a subscription on all nodes, and deletes its offsets and parked events.")
final class DeleteCommand extends NameCommand {
  @Option(
      names = "--without-sql",
      description = "Deletes a read model whose SQL database is gone, in place of --jdbc-url.")
  private boolean withoutSql;

  /** The rows in SQL may have outlived the subscription. */
  @Override
  boolean needsRow() {
    return !sql.isGiven();
  }

  @Override
  Optional<LedgerRows> ledger(Optional<LedgerRows> named) {
    if (withoutSql && named.isPresent()) {
      throw new IllegalArgumentException("Give either --jdbc-url or --without-sql.");
    }
    return withoutSql ? Optional.of(SqlOptions.GONE) : named;
  }

  @Override
  String question() {
    return "Deleting '%s' forgets how far it has read, and its parked events. A node that starts it again begins anew."
        .formatted(name());
  }

  @Override
  CompletionStage<Void> change(SubscriptionNames names) {
    return names.delete(name());
  }

  @Override
  String change() {
    return "deleted";
  }
}
