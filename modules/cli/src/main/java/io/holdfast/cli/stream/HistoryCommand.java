// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.ShownOwner;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/**
 * Derives a stream's past owners from its events. Each event has its writer and its <em>epoch</em>,
 * the time at which that writer took the stream. So a new epoch begins a new line of the history.
 */
@Command(
    name = "history",
    description =
        "Shows which writers have owned the stream, and which of its events each of them has"
            + " written. Owners whose events are all deleted are forgotten.")
final class HistoryCommand extends OneStreamCommand {
  /**
   * The time for which a writer owned the stream.
   *
   * @param firstVersion the first event that it has written in this time; null if there is none
   * @param lastVersion the last event that it has written in this time
   */
  record Tenure(ShownOwner owner, @Nullable Long firstVersion, @Nullable Long lastVersion) {}

  @Override
  int run(LocalNode node, StreamOwnership present) {
    List<Tenure> tenures = read(node, present);
    Table table = Table.of("SINCE", "EVENTS", "OWNER");
    for (Tenure tenure : tenures) {
      table.row(
          tenure.owner().since(),
          tenure.firstVersion() == null
              ? "none"
              : "%s to %s".formatted(tenure.firstVersion(), tenure.lastVersion()),
          tenure.owner().name());
    }
    print(tenures, table::print);
    return ExitCode.FINE;
  }

  private List<Tenure> read(LocalNode node, StreamOwnership present) {
    ShownOwner.Writers writers = ShownOwner.Writers.read(node.reads());
    SettledStream settled = node.settledPart(id());
    List<Tenure> tenures = new ArrayList<>();
    long epoch = 0;
    if (settled.sequenceNr() > settled.deletedTo()) {
      List<StoredEvent> begins =
          EpochSearch.find(node.reads(), id(), settled.deletedTo() + 1, settled.sequenceNr());
      for (int i = 0; i < begins.size(); i++) {
        StoredEvent first = begins.get(i);
        boolean isLast = i == begins.size() - 1;
        epoch = first.epoch();
        tenures.add(
            new Tenure(
                writers.owner(requireNonNull(first.writer()), epoch),
                first.sequenceNr(),
                isLast ? settled.sequenceNr() : begins.get(i + 1).sequenceNr() - 1));
      }
    }
    // If several writers have competed for the stream, its row names the latest one, which need not
    // have won. That writer is shown only if there are no events at all.
    boolean isOwnerCertain = present.owners().size() == 1;
    boolean ownerHasNoEvents = present.epoch() > epoch;
    if (ownerHasNoEvents && (isOwnerCertain || epoch == 0)) {
      tenures.add(new Tenure(writers.owner(present.owner(), present.epoch()), null, null));
    }
    return tenures;
  }
}
