// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/**
 * Checks a keyspace, while nodes use it. Changes nothing. An instance can run only once.
 *
 * <p>Each {@link Pass} has numbered parts, and adds to the shared {@link Knowledge}: the findings,
 * and the observations for later passes. A {@link Checkpoint} saves that knowledge, the index of
 * the running pass, and its finished parts.
 */
public final class Verification {
  /**
   * The settings of a verification.
   *
   * @param threads how many parts are read in parallel
   * @param maxRowsPerSecond the maximum number of rows to read per second
   * @param moment how long something must look wrong to be reported
   * @param filterBytes the size of each of the two filters; see {@link KeyFilter}
   * @param checkpoint the file from which an interrupted verification resumes
   */
  public record Settings(
      int threads,
      int maxRowsPerSecond,
      Duration moment,
      int filterBytes,
      Optional<Path> checkpoint) {}

  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

  private final KeyspaceReader reader;
  private final Settings settings;
  private final Reads reads;
  private final PassRunner runner;
  private final Optional<Checkpoint> checkpoint;
  private long savedNanos = System.nanoTime();

  /**
   * @param progress receives progress messages
   */
  public Verification(KeyspaceReader reader, Settings settings, Consumer<String> progress) {
    this.reader = reader;
    this.settings = settings;
    this.reads = new Reads(reader, settings.maxRowsPerSecond(), settings.moment());
    this.runner = new PassRunner(reads, settings.threads(), progress);
    String keyspace = "%s %s".formatted(reader.keyspace(), reader.storeId().orElse(""));
    this.checkpoint = settings.checkpoint().map(file -> new Checkpoint(file, keyspace));
  }

  /** Ends {@link #run} early. It then throws a {@link CancellationException}. */
  public void stop() {
    reads.stop();
  }

  /**
   * Runs all passes, or those that the checkpoint has left. Blocks.
   *
   * @throws io.holdfast.internal.errors.StorageException if Cassandra stays unavailable
   */
  public Report run() {
    long began = System.nanoTime();
    Checkpoint.State state =
        checkpoint
            .flatMap(Checkpoint::load)
            .orElseGet(() -> new Checkpoint.State(initialKnowledge(), /* pass= */ 0, new BitSet()));
    Knowledge knowledge = state.knowledge();
    List<Pass> passes = passes(knowledge);
    BitSet doneParts = state.done();
    for (int i = state.pass(); i < passes.size() && !knowledge.findings().areTooMany(); i++) {
      runPass(passes.get(i), new Checkpoint.State(knowledge, i, doneParts));
      doneParts = new BitSet();
    }
    checkpoint.ifPresent(Checkpoint::delete);
    return new Report(
        reader.keyspace(),
        knowledge.streams().sum(),
        knowledge.events().sum(),
        Duration.ofNanos(System.nanoTime() - began),
        knowledge.findings().areTooMany(),
        Math.max(knowledge.logged().errorRate(), knowledge.stored().errorRate()),
        knowledge.findings().all(),
        Set.copyOf(knowledge.lost()));
  }

  private Knowledge initialKnowledge() {
    return Knowledge.of(
        LogEnds.read(reads),
        new KeyFilter(settings.filterBytes()),
        new KeyFilter(settings.filterBytes()));
  }

  /** Later passes use the knowledge of earlier ones, and a {@link Checkpoint} stores an index. */
  private List<Pass> passes(Knowledge knowledge) {
    LogBegins begins = new LogBegins(reads);
    LogPasses logs = new LogPasses(reads, begins, knowledge);
    EventPasses events = new EventPasses(reads, new StreamCheck(reads), begins, knowledge);
    ChunkPasses chunks = new ChunkPasses(reads, knowledge);
    ChecksumPasses checksums = new ChecksumPasses(reads, knowledge.findings());
    return List.of(
        logs.collect(), // fills the filter "logged", and finds missing log rows
        logs.latest(), // adds the batches that were in flight at the start
        new SubjectKeyPass(reads, knowledge)
            .collect(), // collects the subjects with a key or an erasure
        events.events(), // checks the batches, and fills the filter "stored"
        events.streams(), // finds streams that have lost all their events
        logs.compare(), // finds logged batches that have no rows
        new CopyPass(reads, knowledge).copies(),
        new SnapshotPass(reads, knowledge.findings()).snapshots(),
        checksums.snapshots(),
        checksums.streamSnapshots(),
        checksums.states(),
        chunks.collect(), // collects the snapshots that have chunks
        chunks.compare(), // finds chunks without such a snapshot
        new UnloggedPass(reads, knowledge, logs, begins).unlogged(),
        new WriterPass(reads, knowledge).writers(),
        new SubscriptionPass(reads, knowledge.findings()).subscriptions(),
        new Pass("Transactions", 1, index -> checkKnownCommit(knowledge.findings())));
  }

  /** Like a start, accepts a store whose streams were all removed. */
  private void checkKnownCommit(Findings findings) {
    Optional<UUID> lost = reads.get(keyspace -> keyspace.knownCommit().findMissing());
    if (lost.isPresent()
        && !reads.get(keyspace -> keyspace.scanStreams(TokenRange.part(0, 1)).next()).isEmpty()) {
      findings.add(
          new Finding(
              FindingKind.LOST_TRANSACTIONS,
              "transactions",
              /* first= */ 0,
              /* last= */ 0,
              "transaction " + lost.get()));
    }
  }

  /**
   * Runs the parts that are not done. Saves what is known from time to time, and after a failure.
   */
  private void runPass(Pass pass, Checkpoint.State state) {
    try {
      runner.run(
          pass,
          state.done(),
          state.knowledge().findings()::areTooMany,
          () -> {
            if (System.nanoTime() - savedNanos > SAVE_INTERVAL.toNanos()) {
              save(state);
            }
          });
    } catch (RuntimeException e) {
      save(state);
      throw e;
    }
  }

  private void save(Checkpoint.State state) {
    checkpoint.ifPresent(file -> {
      BitSet doneParts;
      // The runner's threads add finished parts under this lock.
      synchronized (state.done()) {
        doneParts = (BitSet) state.done().clone();
      }
      file.save(new Checkpoint.State(state.knowledge(), state.pass(), doneParts));
      savedNanos = System.nanoTime();
    });
  }
}
