// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/** The keys of subjects in the memory of this process. Thread-safe. */
final class InMemorySubjectKeys implements SubjectKeyStore {
  private final Map<String, StoredKey> keys = new ConcurrentHashMap<>();

  @Override
  public CompletionStage<Optional<StoredKey>> read(String subject) {
    return completedFuture(Optional.ofNullable(keys.get(subject)));
  }

  @Override
  public CompletionStage<StoredKey> create(StoredKey key) {
    return completedFuture(keys.computeIfAbsent(key.subject(), subject -> key));
  }

  @Override
  public CompletionStage<Boolean> erase(String subject) {
    StoredKey erased = new StoredKey(subject, ByteString.emptyByteString(), null, Instant.now());
    StoredKey stored =
        keys.merge(
            subject,
            erased,
            (before, now) ->
                before.isErased()
                    ? before
                    : new StoredKey(subject, now.encrypted(), before.createdAt(), now.erasedAt()));
    return completedFuture(stored.createdAt() != null);
  }

  @Override
  public CompletionStage<Boolean> replace(StoredKey former, ByteString encrypted) {
    StoredKey replaced =
        new StoredKey(former.subject(), encrypted, former.createdAt(), former.erasedAt());
    return completedFuture(keys.replace(former.subject(), former, replaced));
  }

  @Override
  public Supplier<CompletionStage<List<StoredKey>>> readAll() {
    Iterator<List<StoredKey>> parts = List.of(List.copyOf(keys.values())).iterator();
    return () -> completedFuture(parts.hasNext() ? parts.next() : List.of());
  }

  @Override
  public CompletionStage<Void> overwrite(StoredKey row) {
    keys.put(row.subject(), row);
    return completedFuture(null);
  }
}
