// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Table;
import java.util.List;
import picocli.CommandLine.Command;

/** Lists parked events. */
@Command(name = "list", description = "Lists the events that a subscription has parked.")
final class ParkedListCommand extends SubscriptionCommand {
  /** An error of this length leaves the line readable. JSON has all of it. */
  private static final int SHOWN_ERROR = 100;

  @Override
  boolean onlyReads() {
    return true;
  }

  @Override
  int run(LocalNode node) {
    List<ParkedReport> events =
        ParkedReport.read(node, name()).stream()
            .map(event -> ParkedReport.of(name(), event))
            .toList();
    Table table = Table.of("PARKED", "ATTEMPTS", "VERSION", "STREAM", "ERROR");
    for (ParkedReport event : events) {
      String error = event.error();
      table.row(
          event.parkedAt(),
          event.attempts(),
          event.version(),
          event.stream(),
          error.length() > SHOWN_ERROR ? error.substring(0, SHOWN_ERROR) + " ..." : error);
    }
    print(events, table::print);
    return ExitCode.FINE;
  }
}
