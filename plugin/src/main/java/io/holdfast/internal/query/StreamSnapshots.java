// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.serialization.SerializedSnapshot;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * Reads and saves snapshots of event store streams, from any node and without the stream's actor.
 * No owner is needed: a snapshot follows from settled events, and its key names the first of them.
 * Thread-safe.
 */
public final class StreamSnapshots {
  private final CassandraStorage storage;

  /**
   * @param store the path of the store's sections in the system's configuration
   */
  public StreamSnapshots(ClassicActorSystemProvider system, String store) {
    this.storage = new CassandraStorage(system, store);
  }

  /** The snapshot with that key, if there is one. */
  public CompletionStage<Optional<SerializedSnapshot>> read(SerializedSnapshot.Key key) {
    return storage.readStreamSnapshot(key);
  }

  /** Saves a snapshot, unless one with the same key and a higher version is stored. */
  public CompletionStage<Void> save(SerializedSnapshot snapshot) {
    return storage.saveStreamSnapshot(snapshot);
  }
}
