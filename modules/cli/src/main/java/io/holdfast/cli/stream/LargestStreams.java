// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.stream.Ranking.Ranked;
import io.holdfast.internal.cassandra.events.StoredStream;
import java.util.List;

/** Ranks all streams by the number of their events. Reads the end of each stream. */
final class LargestStreams {

  /** The most streams of a range whose ends are read at a time. */
  private static final int TOGETHER = 16;

  private final Reads reads;
  private final Ranking ranking;

  LargestStreams(Reads reads, Ranking ranking) {
    this.reads = reads;
    this.ranking = ranking;
  }

  Pass pass() {
    return Pass.overRanges(
        "Streams",
        reads,
        reads.keyspace()::scanStreams,
        range -> reads.forEachPage(range, this::rankPage));
  }

  private void rankPage(List<StoredStream> page) {
    List<StoredStream> streams =
        page.stream().filter(stream -> stream.owner().isPresent()).toList();
    for (int i = 0; i < streams.size(); i += TOGETHER) {
      rank(streams.subList(i, Math.min(streams.size(), i + TOGETHER)));
    }
  }

  private void rank(List<StoredStream> streams) {
    reads
        .getAll(
            streams,
            (keyspace, stream) ->
                keyspace.readHighestSequenceNr(
                    stream.persistenceId(), stream.owner().orElseThrow()))
        .forEach((stream, version) -> {
          long events = version - stream.owner().orElseThrow().deletedTo();
          if (events > 0) {
            ranking.add(new Ranked(stream.persistenceId(), events, version));
          }
        });
  }
}
