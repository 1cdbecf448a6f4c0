// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Mixin;

/** Deletes or renames a subscription. If the command is interrupted, a second run finishes it. */
abstract class NameCommand extends SubscriptionCommand {
  /** Long, because the change may touch a row in SQL for each stream of a large read model. */
  private static final Duration TIMEOUT = Duration.ofHours(2);

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin SqlOptions sql = new SqlOptions();

  /** A half deleted or renamed subscription is accepted, so that a second run can finish. */
  @Override
  final boolean needsService() {
    return false;
  }

  @Override
  final int run(LocalNode node) {
    return sql.with(rowsAtJdbcUrl -> confirmAndChange(node, rowsAtJdbcUrl));
  }

  /**
   * Returns the exit code.
   *
   * @param rowsAtJdbcUrl Holdfast's rows in SQL; empty without {@code --jdbc-url}
   */
  private int confirmAndChange(LocalNode node, Optional<LedgerRows> rowsAtJdbcUrl) {
    SubscriptionNames names = SubscriptionNames.of(node.subscriptions(), ledger(rowsAtJdbcUrl));
    confirmation.require(question(), this::tell);
    try {
      Answers.get(change(names), TIMEOUT);
    } catch (RejectedException refused) {
      // The tool prints the message of this type, and exits with WRONG_USE.
      throw new IllegalArgumentException(refused.getMessage(), refused);
    } catch (UnknownOutcomeException unfinished) {
      tell(String.valueOf(unfinished.getMessage()));
      return ExitCode.FAILED;
    }
    String outcome = change();
    print(
        new ChangeCommand.Changed(name(), outcome, /* seen= */ true),
        out -> out.printf("Subscription '%s' is %s.%n", Printable.of(name()), outcome));
    return ExitCode.FINE;
  }

  /** The subscription's progress in SQL, to be changed too; by default at {@code --jdbc-url}. */
  Optional<LedgerRows> ledger(Optional<LedgerRows> rowsAtJdbcUrl) {
    return rowsAtJdbcUrl;
  }

  /** The change and its effect, as a sentence. */
  abstract String question();

  /** Carries the change out. */
  abstract CompletionStage<Void> change(SubscriptionNames names);

  /** The word for the finished change in the output, such as "deleted". */
  abstract String change();
}
