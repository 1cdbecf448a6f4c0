// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option of the commands that wait for the nodes. */
final class WaitOption {
  private static final long MAX_SECONDS = 86_400;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "How long to wait for the effect (default: ${DEFAULT-VALUE}).")
  private long seconds = SubscriptionOperations.DEFAULT_TIMEOUT.toSeconds();

  SubscriptionOperations applyTo(SubscriptionOperations operations) {
    if (seconds < 1 || seconds > MAX_SECONDS) {
      throw new IllegalArgumentException(
          "--wait %s: must be from 1 to %s seconds.".formatted(seconds, MAX_SECONDS));
    }
    return operations.withTimeout(Duration.ofSeconds(seconds));
  }
}
