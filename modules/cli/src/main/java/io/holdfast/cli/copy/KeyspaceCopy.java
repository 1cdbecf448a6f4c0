// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.copy.StreamCopy.Outcome;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.reserved.ReservedSubjects;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Copies the keys of all subjects, all streams, their snapshots, the durable states, and the
 * subscriptions. An instance can run only once.
 *
 * <p>This is the work of {@code holdfast copy}. A <em>subject</em> is a person whose payloads are
 * encrypted with a key of their own. The target may have the result of an earlier run, so each pass
 * adds only what is missing, and repeats the source's deletions and erasures.
 */
final class KeyspaceCopy {

  private static final int ATTEMPTS = 3;

  /** The copy fails at this many problems, because their cause is then not in single streams. */
  private static final int MAX_PROBLEMS = 10_000;

  /** The most bytes of a snapshot in one row. */
  private static final int CHUNK_BYTES = 1 << 20;

  private final Reads source;
  private final Reads target;
  private final LongAdder streams = new LongAdder();
  private final LongAdder events = new LongAdder();
  private final LongAdder snapshots = new LongAdder();
  private final LongAdder states = new LongAdder();
  private volatile List<String> toRebuild = List.of();

  /** Why the target lacks a stream or something else, by its id. */
  private final SortedMap<String, String> problems = new ConcurrentSkipListMap<>();

  KeyspaceCopy(Reads source, Reads target) {
    this.source = source;
    this.target = target;
  }

  /** Ends {@link #run} early. The copied streams stay. */
  void stop() {
    source.stop();
    target.stop();
  }

  /** The result so far. */
  CopyReport report() {
    return new CopyReport(
        source.keyspace().keyspace(),
        target.keyspace().keyspace(),
        streams.sum(),
        events.sum(),
        snapshots.sum(),
        states.sum(),
        toRebuild,
        new TreeMap<>(problems));
  }

  void run(int threads, Consumer<String> progress) {
    try (LocalNode from = LocalNode.startToRead(source.keyspace());
        LocalNode into = LocalNode.start(target.keyspace())) {
      reportLosses(from);
      SubscriptionCopy subscriptions = new SubscriptionCopy(from, into);
      subscriptions.hold();
      toRebuild = subscriptions.leftOut();
      try (WritingNode to = WritingNode.start(target)) {
        PassRunner runner = new PassRunner(source, threads, progress);
        for (Pass pass : passes(from, to)) {
          runner.run(pass, /* done= */ new BitSet(), /* isEnough= */ () -> false, to::maintain);
        }
      }
      reportLosses(from); // Nodes may have recorded one meanwhile.
      // The writer's log has ended, so the end of the feed is after all copied events.
      for (String name : subscriptions.held()) {
        progress.accept("Placing subscription '%s'".formatted(name));
        place(subscriptions, name);
      }
    }
  }

  private List<Pass> passes(LocalNode from, WritingNode to) {
    StreamCopy copy = new StreamCopy(from, source, to);
    StateCopy stateCopy = new StateCopy(from, to);
    ErasureLog erasures = new ErasureLog(to.node().subjectKeys());
    return List.of(
        overRows(
            "Keys of subjects",
            source,
            source.keyspace()::scanSubjectKeys,
            key -> copyKey(to.node().subjectKeys(), erasures, key)),
        overRows(
            "Streams", source, source.keyspace()::scanStreams, stream -> copyStream(copy, stream)),
        overRows(
            "Deleted snapshots",
            target,
            target.keyspace()::scanLatestSnapshots,
            copied -> deleteSnapshots(to, copied)),
        overRows(
            "Snapshots",
            source,
            source.keyspace()::scanLatestSnapshots,
            latest -> copySnapshot(from, to, latest)),
        overRows(
            "Snapshots of streams",
            source,
            source.keyspace()::scanStreamSnapshots,
            found -> found.ifPresent(key -> copyStreamSnapshot(from, to, key))),
        overRows(
            "Durable states",
            source,
            source.keyspace()::scanStateIds,
            id ->
                retryOrReport("durable state " + id, () -> states.add(stateCopy.run(id) ? 1 : 0))));
  }

  /**
   * A refused stream looks whole, and the target would serve it without its lost events.
   *
   * @throws DamageException if nodes refuse all streams
   */
  private void reportLosses(LocalNode from) {
    Optional<StorageException> ofAll = from.refusalOf(Fitness.ANY_STREAM);
    if (ofAll.isPresent()) {
      throw new DamageException(
          /* persistenceId= */ null, "The keyspace is not copied. " + ofAll.get().getMessage());
    }
    for (String id : from.storage().fitness().refusedStreams()) {
      from.refusalOf(id).ifPresent(refusal -> addProblem(id, String.valueOf(refusal.getMessage())));
    }
  }

  private void place(SubscriptionCopy subscriptions, String name) {
    Optional<String> problem;
    try {
      problem = subscriptions.place(name);
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException e) { // such as an offset that the feed refuses
      problem = Optional.of(String.valueOf(e.getMessage()));
    }
    problem.ifPresent(why -> addProblem("subscription " + name, "paused in the target: " + why));
  }

  private static <T> Pass overRows(
      String title, Reads reads, Function<TokenRange, TableScan<T>> scan, Consumer<T> action) {
    return Pass.overRanges(
        title, reads, scan, range -> reads.forEachPage(range, page -> page.forEach(action)));
  }

  /** An erased subject is erased in the target as well, which may have its key from before. */
  private void copyKey(SubjectKeyStore keys, ErasureLog erasures, StoredKey key) {
    String id = "subject " + key.subject();
    retryOrReport(
        id,
        () -> {
          if (ReservedSubjects.isInErasureLog(key.subject())) {
            return; // No key, but a row of the log. The target numbers its erasures itself.
          } else if (key.isErased()) {
            Answers.get(erasures.erase(key.subject()));
            return;
          }
          StoredKey stored = Answers.get(keys.create(key)); // An existing key stays.
          if (stored.isErased()) {
            addProblem(id, "it is erased in the target, so its events cannot be read there");
          } else if (!Objects.equals(stored.createdAt(), key.createdAt())
              && !key.subject().equals(ReservedSubjects.MASTER_KEY_CHECK)) {
            // The time of creation tells keys apart. The key of MASTER_KEY_CHECK may differ,
            // because it encrypts no payload.
            addProblem(
                id, "the target has another key for it, so the copied events cannot be read there");
          }
        });
  }

  private void copyStream(StreamCopy copy, StoredStream stream) {
    String id = stream.persistenceId();
    if (stream.owner().isEmpty() || problems.containsKey(id)) {
      return; // The stream has a row but was never created, or it has a recorded loss.
    }
    retryOrReport(
        id,
        () -> {
          Outcome outcome = copy.run(id);
          events.add(outcome.events());
          if (outcome.problem().isEmpty()) {
            streams.increment();
          } else {
            addProblem(id, outcome.problem());
          }
        });
  }

  /** Retries after a failure. The last failure becomes the id's problem, and other ids go on. */
  private void retryOrReport(String id, Runnable copy) {
    for (int attempt = 1; ; attempt++) {
      try {
        copy.run();
        return;
      } catch (CancellationException e) {
        throw e;
      } catch (StorageException | IllegalStateException e) {
        if (attempt == ATTEMPTS || DamageException.in(e).isPresent()) {
          addProblem(id, String.valueOf(e.getMessage()));
          return;
        }
        source.waitAMoment();
      }
    }
  }

  private void addProblem(String id, String problem) {
    problems.put(id, problem);
    if (problems.size() >= MAX_PROBLEMS) {
      throw new StorageException(
          String.format(
              Locale.ROOT,
              "%,d streams could not be copied, the last one because: %s",
              MAX_PROBLEMS,
              problem),
          Effect.UNKNOWN);
    }
  }

  /** Deletes copied snapshots that the source has deleted. They would bring an old state back. */
  private void deleteSnapshots(WritingNode to, StoredSnapshot copied) {
    String id = copied.persistenceId();
    if (problems.containsKey(id) || source.owner(id).isEmpty()) {
      return; // The target's stream is no copy of one in the source.
    }
    retryOrReport(
        id,
        () -> {
          long latest = latestSnapshotNr(source, id);
          if (latest < copied.sequenceNr()) {
            Answers.get(
                to.snapshots().delete(id, SnapshotCriteria.between(latest + 1, Long.MAX_VALUE)));
          }
        });
  }

  /**
   * Copies the latest snapshot that is not beyond the copied events. An actor whose events are in
   * another journal has no stream here.
   */
  private void copySnapshot(LocalNode from, WritingNode to, StoredSnapshot latest) {
    String id = latest.persistenceId();
    if (problems.containsKey(id)) {
      return;
    }
    retryOrReport(
        id,
        () -> {
          Optional<StreamOwnership> owner = target.owner(id);
          long lastEventNr =
              owner.isEmpty()
                  ? Long.MAX_VALUE
                  : target.get(keyspace -> keyspace.readHighestSequenceNr(id, owner.get()));
          long copiedNr = latestSnapshotNr(target, id);
          if (copiedNr < Math.min(lastEventNr, latest.sequenceNr())) {
            SnapshotCriteria missing = SnapshotCriteria.between(copiedNr + 1, lastEventNr);
            Answers.get(from.snapshots().load(id, missing, row -> save(to, row)));
          }
        });
  }

  /** Most are caches. But a process keeps the payloads of its waiting events in them. */
  private void copyStreamSnapshot(LocalNode from, WritingNode to, SerializedSnapshot.Key key) {
    String id = key.streamId();
    if (problems.containsKey(id)) {
      return;
    }
    retryOrReport(
        id,
        () ->
            Answers.get(from.storage().with(tables -> tables.streamSnapshots().read(key)))
                .filter(snapshot -> snapshot.version() <= target.version(id))
                .ifPresent(snapshot ->
                    Answers.get(
                        to.storage().with(tables -> tables.streamSnapshots().save(snapshot)))));
  }

  private CompletionStage<Void> save(WritingNode to, Optional<SnapshotRow> row) {
    if (row.isEmpty()) {
      return completedFuture(null);
    }
    snapshots.increment();
    return to.snapshots().save(row.get(), CHUNK_BYTES);
  }

  /** Returns -1 if the actor has no snapshot. */
  private static long latestSnapshotNr(Reads reads, String id) {
    return reads
        .get(keyspace -> keyspace.readLatestSnapshot(id))
        .map(StoredSnapshot::sequenceNr)
        .orElse(-1L);
  }
}
