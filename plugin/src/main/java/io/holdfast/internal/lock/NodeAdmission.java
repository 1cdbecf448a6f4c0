// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node's side of the store's lock. The node may work while the lock has the generation that it
 * had at the node's start. Stages fail with a {@link StorageException}. Thread-safe.
 *
 * <p>For example, a node freezes, {@code prepare-restore} locks the store with a new generation,
 * and the node wakes. Its appends fail, because the command has left a notice for each writer that
 * {@link #admit} has registered. Other writes read no notices, and need {@link #guard}.
 */
public final class NodeAdmission {
  /** The requests of a node. A read returns all that was stored before it began. */
  public interface Storage {
    CompletionStage<LockState> readLock();

    /** Lists the writer for {@link StoreLock.Storage#readRegistrations}. */
    CompletionStage<Void> register(UUID writer);

    /** Whether nodes of another data centre could take over, with a quorum of their own. */
    boolean hasOtherQuorums();
  }

  private final Storage storage;
  private final String keyspace;
  private final int schemaVersion;
  private final LockState atStart;
  private final Consumer<String> onShutOut;
  private final SharedRead<LockState> lockReads;
  private final Map<UUID, CompletableFuture<Void>> admissions = new ConcurrentHashMap<>();

  /**
   * @param schemaVersion the latest that this build supports
   * @param atStart was read before the store's settings
   * @param onShutOut gets the reason when this node must not go on
   */
  public NodeAdmission(
      Storage storage,
      String keyspace,
      int schemaVersion,
      LockState atStart,
      Consumer<String> onShutOut) {
    this.storage = storage;
    this.keyspace = keyspace;
    this.schemaVersion = schemaVersion;
    this.atStart = atStart;
    this.onShutOut = onShutOut;
    this.lockReads = new SharedRead<>(storage::readLock);
  }

  /** Completes if no command had shut this node out at the time of the call. */
  public CompletionStage<Void> confirm() {
    return lockReads
        .get()
        .thenAccept(now -> {
          Optional<String> refusal = now.refusalSince(atStart, keyspace, schemaVersion);
          if (refusal.isPresent()) {
            onShutOut.accept(refusal.get());
            throw new StorageException(refusal.get(), Effect.NONE);
          }
        });
  }

  /**
   * Completes when each later command will put a notice into the writer's inbox. Only the first
   * call for a writer costs requests. Fails with effect {@code NONE}.
   */
  public CompletionStage<Void> admit(UUID writer) {
    CompletableFuture<Void> known = admissions.get(writer);
    if (known != null) {
      return known;
    }
    CompletableFuture<Void> admitted = new CompletableFuture<>();
    known = admissions.putIfAbsent(writer, admitted);
    if (known != null) {
      return known;
    }
    StorageException.withoutEffect(storage.register(writer).thenCompose(listed -> confirm()))
        .whenComplete((done, failure) -> {
          if (failure != null) {
            admissions.remove(writer);
          }
          Stages.complete(admitted, null, failure);
        });
    return admitted;
  }

  /**
   * Makes a conditional write, and then reads the lock, because no fence read follows. So it
   * succeeds only if it was made before any lock. If other data centres have their own quorums,
   * they could decide the same condition again, so the lock is also read before the write.
   */
  public <T> CompletionStage<T> guard(Supplier<CompletionStage<T>> write) {
    return StorageException.withoutEffect(confirmForOtherQuorums())
        .thenCompose(confirmed -> write.get())
        .thenCompose(
            result -> StorageException.ofUnknownEffect(confirm()).thenApply(confirmed -> result));
  }

  /**
   * Stores a bid, and then reads the lock if there are other quorums. Writers with the same quorum
   * see each other's bids. One in another data centre sees only those from before the lock, so a
   * later bid must not win: the events of its writer could replace acknowledged ones.
   */
  public <T> CompletionStage<T> guardBid(Supplier<CompletionStage<T>> bid) {
    return bid.get()
        .thenCompose(result ->
            StorageException.ofUnknownEffect(confirmForOtherQuorums())
                .thenApply(confirmed -> result));
  }

  private CompletionStage<Void> confirmForOtherQuorums() {
    return storage.hasOtherQuorums() ? confirm() : completedFuture(null);
  }
}
