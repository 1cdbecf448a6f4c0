// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the refusal of a stream that lacks a write. */
@Command(
    name = "accept-loss",
    description =
        "Lets a stream that nodes refuse go on without its lost events. Their versions are not used"
            + " again. The nodes can keep running.")
public final class AcceptLossCommand extends KeyspaceCommand {
  /** The result, for other programs. The next append follows {@code version}. */
  record Accepted(String streamId, long version) {}

  @Parameters(paramLabel = "ID", description = "The id of the stream, as the nodes report it.")
  private String id = "";

  @Option(
      names = "--save-to",
      paramLabel = "FOLDER",
      description =
          "Where the remaining events of a lost batch are saved before they are deleted (default: the working directory).")
  private Path saveTo = Path.of(".");

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected int run(KeyspaceReader keyspace) {
    Reads reads = new Reads(keyspace);
    List<Entry> recorded = reads.get(same -> keyspace.damage().read());
    if (recorded.stream().anyMatch(one -> one.kind() == Kind.GONE_BACK)) {
      throw new IllegalArgumentException(
          "Nothing was changed, since the store has gone back in time, and other streams may lack writes, too. Stop all nodes, and run `holdfast return-to-service`.");
    }
    List<Entry> losses =
        recorded.stream().filter(one -> one.isLoss() && one.subject().equals(id)).toList();
    if (losses.isEmpty()) {
      return absent(
          "No node has recorded a loss of stream '%s'. `holdfast settings show` lists the losses. If its id has a |, put it in quotes."
              .formatted(id));
    }
    confirmation.require(
        "Stream '%s' %s. It goes on without the lost data, and without any remains of a lost batch."
            .formatted(id, losses.get(0).finding()),
        this::tell);
    try (WritingNode node = WritingNode.startForRepair(reads)) {
      Consumer<List<StoredEvent>> save =
          events -> tell("Saved the batch's remains in " + SavedEvents.save(reads, events, saveTo));
      Accepted result = new Accepted(id, new LossAcceptance(node, id, losses, save).apply());
      print(
          result,
          out -> out.println(Printable.of(id) + " goes on after version " + result.version()));
    }
    return ExitCode.FINE;
  }
}
