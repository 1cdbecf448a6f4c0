// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.serialization.MasterKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Finds, creates and erases the keys of subjects. They are stored encrypted with the master key,
 * and cached until the store {@linkplain ErasureNotices learns of their erasure}. It may miss one,
 * so a key is used only for {@code maxAge} after a read of its row. Thread-safe.
 */
public final class SubjectKeys {
  private static final int MAX_KNOWN = 10_000;
  private static final SubjectKey ERASED = new SubjectKey(null, ByteString.emptyByteString());

  /** How many rows {@link #lacksAny} reads at a time. */
  private static final int MAX_READS = 256;

  record SubjectKey(@Nullable SecretKey secret, ByteString encrypted) {
    boolean isErased() {
      return secret == null;
    }
  }

  /**
   * @param key empty if the subject has none
   * @param sinceNanos when the read began, or the probe that has renewed the key
   */
  private record Known(CompletableFuture<Optional<SubjectKey>> key, long sinceNanos) {
    Optional<SubjectKey> loaded() {
      return key.exceptionally(failure -> Optional.empty()).getNow(Optional.empty());
    }
  }

  private final SubjectKeyStore store;
  private final ErasureLog erasures;
  private final ErasureNotices notices;
  private final KeyCipher cipher;
  private final KeyRenewal renewal;
  private final MasterKeyCheck masterKeyCheck;
  private final long maxAgeNanos;

  @GuardedBy("known")
  private final Map<String, Known> known = new RecentEntries<>(MAX_KNOWN);

  public SubjectKeys(Streams streams, MasterKey masterKey, Duration maxAge) {
    this.store = streams.subjectKeys();
    this.erasures = new ErasureLog(store);
    this.notices = new ErasureNotices(erasures, this::drop);
    this.cipher = new KeyCipher(streams, masterKey);
    this.renewal = new KeyRenewal(cipher, maxAge);
    this.masterKeyCheck = new MasterKeyCheck(store, cipher, maxAge);
    this.maxAgeNanos = maxAge.toNanos();
  }

  /** The keys of subjects. Those that have none and were not erased are left out. */
  CompletionStage<Map<String, SubjectKey>> find(Set<String> subjects) {
    // The first load may have shared a read that began before the key was made, so load again.
    return loadEach(subjects, /* ifMissing= */ this::load);
  }

  /** The keys of subjects. Those that have none and were not erased get one. */
  CompletionStage<Map<String, SubjectKey>> findOrCreate(Set<String> subjects) {
    return loadEach(subjects, /* ifMissing= */ subject -> create(subject).thenApply(Optional::of));
  }

  private CompletionStage<Map<String, SubjectKey>> loadEach(
      Set<String> subjects, Function<String, CompletionStage<Optional<SubjectKey>>> ifMissing) {
    Function<String, CompletionStage<Optional<SubjectKey>>> loadOne =
        subject ->
            load(subject)
                .thenCompose(
                    found -> found.isPresent() ? completedFuture(found) : ifMissing.apply(subject));
    return Stages.resultsByItem(subjects, loadOne)
        .thenApply(loaded -> {
          Map<String, SubjectKey> keys = new HashMap<>();
          loaded.forEach((subject, key) -> key.ifPresent(found -> keys.put(subject, found)));
          return keys;
        });
  }

  /** Shares a recent read, even one in flight. Failures and missing keys leave the cache. */
  private CompletionStage<Optional<SubjectKey>> load(String subject) {
    notices.pollIfDue();
    Optional<SubjectKey> expired;
    Known loading;
    synchronized (known) {
      long now = System.nanoTime();
      Known before = known.get(subject);
      if (before != null && now - before.sinceNanos() < maxAgeNanos) {
        return before.key();
      }
      expired = before == null ? Optional.empty() : before.loaded();
      loading = new Known(new CompletableFuture<>(), now);
      known.put(subject, loading);
    }
    var _ =
        read(subject, expired)
            .whenComplete((key, failure) -> {
              if (failure != null || key.isEmpty()) {
                synchronized (known) {
                  known.computeIfPresent(subject, (id, now) -> now.equals(loading) ? null : now);
                }
              } else if (key.get().isErased() && !key.equals(expired)) {
                notices.add(subject);
              }
              Stages.complete(loading.key(), key, failure);
            });
    return loading.key();
  }

  private CompletionStage<Optional<SubjectKey>> read(String subject, Optional<SubjectKey> expired) {
    return completedFuture(subject) // If the store throws, the stage fails.
        .thenCompose(store::read)
        .thenCompose(found ->
            found.isPresent()
                ? renewedOrDecrypted(found.get(), expired).thenApply(Optional::of)
                : completedFuture(Optional.<SubjectKey>empty()));
  }

  private CompletionStage<SubjectKey> renewedOrDecrypted(
      StoredKey stored, Optional<SubjectKey> expired) {
    if (stored.isErased()
        || expired.isEmpty()
        || !expired.get().encrypted().equals(stored.encrypted())) {
      return decrypted(stored);
    }
    KeyRenewal.Probe probe = renewal.probeWith(stored);
    synchronized (known) {
      Known entry = known.get(stored.subject());
      if (entry != null && probe.sinceNanos() - entry.sinceNanos() < 0) {
        known.put(stored.subject(), new Known(entry.key(), probe.sinceNanos()));
      }
    }
    return probe
        .hasPassed()
        .thenCompose(passed -> passed ? completedFuture(expired.get()) : decrypted(stored));
  }

  /**
   * Makes a key. If several nodes do so, the first one counts, so this node decrypts and uses the
   * key that the store returns. The master key is checked just before the write, and again after
   * it: a {@link KeyRotation} that began in between may miss the key.
   */
  private CompletionStage<SubjectKey> create(String subject) {
    return cipher
        .generate(subject)
        .thenCompose(key -> checkMasterKey().thenCompose(passed -> store.create(key)))
        .thenCompose(stored -> checkMasterKey().thenCompose(passed -> decrypted(stored)));
  }

  private CompletionStage<SubjectKey> decrypted(StoredKey stored) {
    return stored.isErased()
        ? completedFuture(ERASED)
        : cipher
            .decrypt(stored)
            .thenApply(
                key -> new SubjectKey(new SecretKeySpec(key, "AES"), stored.encrypted().compact()));
  }

  /** Fails if the master key cannot decrypt what other nodes have encrypted. */
  public CompletionStage<Void> checkMasterKey() {
    return masterKeyCheck.run();
  }

  /** See {@link io.holdfast.eventstore.Subjects#erase}. */
  public CompletionStage<Boolean> erase(String subject) {
    return erasures.erase(subject, () -> recordErased(subject));
  }

  private void recordErased(String subject) {
    synchronized (known) {
      known.put(subject, new Known(completedFuture(Optional.of(ERASED)), System.nanoTime()));
    }
    notices.add(subject);
  }

  private void drop(String subject) {
    synchronized (known) {
      known.remove(subject);
    }
  }

  /** Whether one of these subjects may be erased, by a notice after this number. */
  public boolean hasNoticeOf(Set<String> subjects, long afterNr) {
    notices.pollIfDue();
    return notices.mayConcern(subjects, afterNr);
  }

  /** Whether a key is erased or missing. Reads all their rows, and needs no master key. */
  public CompletionStage<Boolean> lacksAny(Set<String> subjects) {
    AtomicBoolean lacksOne = new AtomicBoolean();
    Function<String, CompletionStage<?>> check =
        subject ->
            store
                .read(subject)
                .thenAccept(row -> {
                  row.filter(StoredKey::isErased).ifPresent(erased -> recordErased(subject));
                  if (row.map(StoredKey::isErased).orElse(true)) {
                    lacksOne.set(true);
                  }
                });
    return Stages.atATime(MAX_READS, subjects, check).thenApply(done -> lacksOne.get());
  }

  public ErasureLog erasures() {
    return erasures;
  }

  /** Lets the next use of these subjects' keys read them again. */
  public void forget(Predicate<String> subjects) {
    synchronized (known) {
      known.keySet().removeIf(subjects);
    }
  }

  /** See {@link io.holdfast.eventstore.Subjects#reencryptKeys}. */
  public CompletionStage<Long> reencrypt() {
    return KeyRotation.run(store, cipher);
  }
}
