// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.Pace;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.entity.Cuts;
import io.holdfast.internal.entity.StreamProperties;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.Writer;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryProgress;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the deletions of an {@link ExpiryPlan}, each only if its stream is still as it was found.
 */
record ExpiryDeletions(List<Deletion> planned, int perSecond, Consumer<String> tell) {
  private static final int THREADS = 8;

  /** Returns the sums of the deletions that were made. */
  ExpiryProgress run(KeyspaceReader keyspace) {
    Pace pace = new Pace(perSecond);
    return GracefulEnd.run(pace::stop, () -> run(new Reads(keyspace), pace));
  }

  private ExpiryProgress run(Reads reads, Pace pace) {
    BitSet done = new BitSet();
    boolean[] isDeleted = new boolean[planned.size()];
    try (WritingNode node = WritingNode.start(reads)) {
      Pass pass =
          new Pass(
              "Deleting",
              planned.size(),
              index -> {
                pace.count(1);
                isDeleted[index] = delete(node, planned.get(index));
              });
      new PassRunner(reads, THREADS, tell).run(pass, done, () -> false, node::maintain);
    } catch (RuntimeException e) {
      int finished = done.nextClearBit(0);
      tell.accept(
          "The deletions are incomplete. Run the command again%s."
              .formatted(
                  finished == 0
                      ? ""
                      : ", with --after '%s'".formatted(planned.get(finished - 1).streamId())));
      throw e;
    }
    ExpiryProgress sums = ExpiryProgress.NONE;
    for (int i = 0; i < isDeleted.length; i++) {
      sums = isDeleted[i] ? sums.plus(planned.get(i)) : sums;
    }
    return sums;
  }

  /** The first check only spares a stream in use the takeover. The fence guards the second. */
  private static boolean delete(WritingNode node, Deletion due) {
    SettledStream seen = node.node().settled(due.streamId());
    return isAsFound(due, seen.sequenceNr(), seen.properties()) && deleteAsOwner(node, due);
  }

  static boolean deleteAsOwner(WritingNode node, Deletion due) {
    String id = due.streamId();
    RecoveredStream after =
        node.change(() ->
            node.writer()
                .recover(id)
                .thenCompose(owned -> node.writer().change(id, stream -> decide(due, stream))));
    return after.deletedTo() >= due.toVersion();
  }

  private static CompletionStage<Writer.Change> decide(Deletion due, RecoveredStream stream) {
    if (!isAsFound(due, stream.highestSequenceNr(), stream.properties())) {
      return completedFuture(new Writer.Change(/* deleteTo= */ 0, Optional.empty()));
    }
    Cuts cuts =
        new Cuts(
            StreamProperties.of(stream.properties())
                .info(stream.highestSequenceNr(), stream.deletedTo(), stream.truncation()),
            stream.truncation());
    long to = due.toVersion();
    return completedFuture(
        new Writer.Change(
            to, Optional.empty(), Optional.of(due.isIdle() ? cuts.deleted(to) : cuts.expired(to))));
  }

  private static boolean isAsFound(Deletion due, long version, @Nullable String properties) {
    return version == due.stream().version()
        && StreamProperties.of(properties).metadata().equals(due.stream().metadata());
  }
}
