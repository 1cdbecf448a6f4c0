// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/**
 * The methods that Pekko 2 calls on a plugin. Those of Pekko 1 differ only in returning Scala
 * futures.
 *
 * <p>The JVM finds a method by its return type, too. A plugin implements both forms with one method
 * that returns a {@link PluginFuture}, and the compiler adds a bridge method for each form. So one
 * jar runs on both versions.
 */
final class Pekko2Plugin {
  private Pekko2Plugin() {}

  interface Journal {
    CompletionStage<Iterable<Optional<Exception>>> doAsyncWriteMessages(
        Iterable<AtomicWrite> messages);

    CompletionStage<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr);

    CompletionStage<Void> doAsyncReplayMessages(
        String persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Consumer<PersistentRepr> replay);

    CompletionStage<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr);
  }

  interface Snapshots {
    CompletionStage<Optional<SelectedSnapshot>> doLoadAsync(
        String persistenceId, SnapshotSelectionCriteria criteria);

    CompletionStage<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot);

    CompletionStage<Void> doDeleteAsync(SnapshotMetadata metadata);

    CompletionStage<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria);
  }
}
