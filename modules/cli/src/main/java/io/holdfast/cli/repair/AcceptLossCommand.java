// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Ends the refusal of a stream that lacks a write. */
@Command(
    name = "accept-loss",
    description =
        "Lets a stream that nodes refuse go on without its lost events. Their versions are not used"
            + " again. The nodes can keep running.")
public final class AcceptLossCommand extends LossCommand {
  @Parameters(paramLabel = "ID", description = "The id of the stream, as the nodes report it.")
  private String id = "";

  @Override
  protected int run(KeyspaceReader keyspace) {
    List<Entry> all = readLosses(keyspace);
    if (areWidespread(all)) {
      throw new IllegalArgumentException(
          "Nothing was changed, since so many streams lack writes that others may, too. Bring the rows back, or run `holdfast streams accept-losses`, which finds them all.");
    }
    List<Entry> losses = all.stream().filter(one -> one.subject().equals(id)).toList();
    if (losses.isEmpty()) {
      return absent(
          "No node has recorded a loss of stream '%s'. `holdfast settings show` lists the losses. If its id has a |, put it in quotes."
              .formatted(id));
    }
    String question =
        "Stream '%s' %s. It goes on without the lost data, and without any remains of a lost batch."
            .formatted(id, losses.get(0).finding());
    Accepted result = accept(keyspace, Set.of(id), losses, question).get(0);
    print(result, result::print);
    return exitCode();
  }
}
