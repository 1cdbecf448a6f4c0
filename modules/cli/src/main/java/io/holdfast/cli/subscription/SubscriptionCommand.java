// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionRow;
import io.holdfast.internal.subscriptionstore.Retirement;
import java.util.Optional;
import java.util.SortedMap;
import picocli.CommandLine.Parameters;

/** A command about one subscription. */
abstract class SubscriptionCommand extends KeyspaceCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the subscription.")
  private String name = "";

  final String name() {
    return name;
  }

  @Override
  protected final int run(KeyspaceReader keyspace) {
    SortedMap<String, SubscriptionRow> all =
        new Reads(keyspace).get(KeyspaceReader::readSubscriptions);
    SubscriptionRow subscription = all.get(name);
    if (subscription == null && needsRow()) {
      return absent(
          "There is no subscription '%s' in keyspace '%s'. There are: %s"
              .formatted(name, keyspace.keyspace(), all.keySet()));
    }
    // A deletion or a renaming leaves its retirement in the place of the subscription's build.
    Optional<Retirement> retirement =
        Retirement.in(subscription == null ? null : subscription.build());
    if (retirement.isPresent() && needsService()) {
      return absent("Subscription '%s': %s.".formatted(name, retirement.get().explanation()));
    }
    try (LocalNode node =
        onlyReads() ? LocalNode.startToRead(keyspace) : LocalNode.start(keyspace)) {
      return run(node);
    }
  }

  boolean onlyReads() {
    return false;
  }

  /** Whether the subscription must exist in Cassandra. */
  boolean needsRow() {
    return true;
  }

  /** Whether the subscription must be neither renamed nor half deleted. */
  boolean needsService() {
    return true;
  }

  abstract int run(LocalNode node);
}
