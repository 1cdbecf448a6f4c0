// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** A command about one stream. */
abstract class OneStreamCommand extends KeyspaceCommand {
  @Parameters(
      paramLabel = "ID",
      description = "The id of the stream, or the persistence id of another persistent actor.")
  private String id = "";

  final String id() {
    return id;
  }

  @Override
  protected int run(KeyspaceReader keyspace) {
    Reads reads = new Reads(keyspace);
    Optional<StreamOwnership> owner = reads.owner(id);
    if (owner.isEmpty()) {
      return absent(whyMissing(reads));
    }
    try (LocalNode node = LocalNode.startToRead(keyspace)) {
      int exitCode = run(node, owner.get());
      return exitCode == ExitCode.FINE ? exitCodeAfter(node.refusalOf(id)) : exitCode;
    }
  }

  /** The exit code of a command that has printed or saved events that nodes may refuse. */
  final int exitCodeAfter(Optional<StorageException> refusal) {
    refusal.ifPresent(reason -> tell("The result may lack events: " + reason.getMessage()));
    return refusal.isPresent() ? ExitCode.NEGATIVE : ExitCode.FINE;
  }

  private String whyMissing(Reads reads) {
    boolean isLost =
        reads.get(keyspace -> keyspace.damage().read()).stream()
            .anyMatch(one -> one.isLoss() && one.subject().equals(id));
    return isLost
        ? "Stream '%s' has lost its row in the table streams. If Cassandra cannot bring it back, run `holdfast stream accept-loss` for this stream."
            .formatted(id)
        : "There is no stream '%s' in keyspace '%s'. If its id has a |, put it in quotes."
            .formatted(id, reads.keyspace().keyspace());
  }

  abstract int run(LocalNode node, StreamOwnership owner);
}
