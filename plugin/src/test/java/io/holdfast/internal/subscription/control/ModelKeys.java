// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.reserved.ReservedSubjects;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/** The table of keys, and a cache on each node whose keys never expire. */
final class ModelKeys {
  private final World world;
  private final PlantedBug bug;
  private final Map<String, StoredKey> rows = new HashMap<>();
  private final Map<World.Machine, Set<String>> cached = new HashMap<>();

  /** The subjects whose erasure has completed. */
  final Set<String> erased = new TreeSet<>();

  ModelKeys(World world, PlantedBug bug) {
    this.world = world;
    this.bug = bug;
  }

  private Set<String> cacheOf(World.Machine machine) {
    return cached.computeIfAbsent(machine, added -> new HashSet<>());
  }

  boolean decrypts(World.Machine machine, String subject) {
    if (!rows.containsKey(subject)) {
      cacheOf(machine).add(subject);
    }
    return cacheOf(machine).contains(subject);
  }

  /** A tool of its own erases the subject, and tries until it succeeds. */
  void erase(String subject) {
    world.trace(() -> "erases " + subject);
    new ErasureLog(new Table(world.outside))
        .erase(subject)
        .whenComplete((done, failure) -> {
          if (failure == null) {
            erased.add(subject);
          } else {
            erase(subject);
          }
        });
  }

  ErasureHandling handling(
      World.Machine machine, ErasureHandling.Callback callback, boolean skipsEarlier) {
    return new ErasureHandling(
        new ErasureLog(new Table(machine)),
        subjects -> {
          boolean isAll = subjects.test("");
          if (bug != PlantedBug.KEEPS_CACHED_KEYS
              && !(isAll && bug == PlantedBug.KEEPS_KEYS_AT_START)) {
            cacheOf(machine).removeIf(subjects);
          }
        },
        callback,
        skipsEarlier);
  }

  private final class Table implements SubjectKeyStore {
    private final World.Machine machine;

    Table(World.Machine machine) {
      this.machine = machine;
    }

    @Override
    public CompletionStage<Optional<StoredKey>> read(String name) {
      boolean isHidden =
          bug == PlantedBug.CHECKS_NO_KEY && !name.startsWith(ReservedSubjects.ERASURE_PREFIX);
      return machine.request(() -> Optional.ofNullable(isHidden ? null : rows.get(name)));
    }

    @Override
    public CompletionStage<StoredKey> create(StoredKey row) {
      return machine.request(() ->
          rows.merge(
              row.subject(),
              row,
              (first, later) -> bug == PlantedBug.OVERWRITES_ERASURES ? later : first));
    }

    @Override
    public CompletionStage<Boolean> erase(String subject) {
      return create(new StoredKey(subject, ByteString.emptyByteString(), null, Instant.EPOCH))
          .thenApply(stored -> true);
    }

    @Override
    public CompletionStage<Boolean> replace(StoredKey former, ByteString value) {
      StoredKey next = new StoredKey(former.subject(), value, null, former.erasedAt());
      return machine.request(() -> rows.replace(former.subject(), former, next));
    }

    @Override
    public CompletionStage<Void> overwrite(StoredKey row) {
      return machine
          .request(() -> rows.merge(row.subject(), row, (first, later) -> later))
          .thenRun(() -> {});
    }

    @Override
    public Supplier<CompletionStage<List<StoredKey>>> readAll() {
      throw new AssertionError("subscriptions must not scan the keys");
    }
  }
}
