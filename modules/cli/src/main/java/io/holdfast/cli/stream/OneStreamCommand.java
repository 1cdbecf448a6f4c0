// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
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
    Optional<StreamOwnership> owner = new Reads(keyspace).owner(id);
    if (owner.isEmpty()) {
      return absent(
          "There is no stream '%s' in keyspace '%s'. If its id has a |, put it in quotes."
              .formatted(id, keyspace.keyspace()));
    }
    try (LocalNode node = LocalNode.start(keyspace)) {
      return run(node, owner.get());
    }
  }

  abstract int run(LocalNode node, StreamOwnership owner);
}
