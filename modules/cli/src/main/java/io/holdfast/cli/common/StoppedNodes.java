// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.internal.cassandra.log.WriterRow;
import java.time.Instant;
import java.util.List;

/** The check of commands that are safe only while no node runs. */
public final class StoppedNodes {
  private StoppedNodes() {}

  /**
   * Nodes that have written nothing yet are on no list, so this does not find all of them.
   *
   * @param otherwise another remedy, as the end of a sentence; may be empty
   * @throws IllegalArgumentException if a writer runs
   */
  public static void require(List<WriterRow> writers, String otherwise) {
    for (WriterRow writer : writers) {
      if (WriterState.of(writer.entry(), Instant.now()) == WriterState.WRITING) {
        throw new IllegalArgumentException(
            "Writer %s at %s was still running at %s. Stop all nodes, and wait three minutes if one was killed%s."
                .formatted(
                    writer.entry().number(),
                    writer.address(),
                    writer.entry().lastHeartbeat(),
                    otherwise));
      }
    }
  }
}
