// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.importing.Choices.Mode;
import io.holdfast.cli.importing.Copy.Holder;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.importing.ImportFinding.Kind;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.errors.StorageException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@link PekkoImportCommand} over all persistence ids. The <em>source</em> is the old
 * tables, and the <em>target</em> is Holdfast's keyspace. An instance can run only once.
 *
 * <ol>
 *   <li><b>List.</b> Scan the keys of both sides into an {@link IdListing}, which groups them by
 *       id.
 *   <li><b>Select.</b> An import drops the ids that {@link Fingerprints} show to be unchanged. A
 *       dry run and a verification keep them.
 *   <li><b>Visit.</b> {@link IdImport} compares or imports each remaining id. If an id keeps
 *       failing, it is reported, and the others go on.
 *   <li><b>Report.</b> {@link Results} gets a {@link StopEstimate}, and after an import the feed's
 *       end.
 * </ol>
 */
final class ImportRun {
  private static final int TOKEN_RANGES = 64;
  private static final int ATTEMPTS = 4;

  /** Reads as a retry does: even the tables in which the listing has not found the id. */
  private static final boolean ALL_TABLES = true;

  /** If this many ids fail one after the other, the cause is not in the ids. */
  private static final int MAX_FAILURES = 50;

  private final SourceTables tables;
  private final @Nullable Target target;
  private final Choices choices;
  private final Results results;
  private final AtomicInteger consecutiveFailures = new AtomicInteger();
  private final StopEstimate estimate = new StopEstimate();

  /**
   * @param target null for a dry run without a keyspace
   */
  ImportRun(SourceTables tables, @Nullable Target target, Choices choices, Results results) {
    this.tables = tables;
    this.target = target;
    this.choices = choices;
    this.results = results;
  }

  /**
   * Blocks until all ids are done.
   *
   * @param connectNanos how long it took to connect
   */
  void run(PassRunner runner, long connectNanos) {
    long began = System.nanoTime();
    long listingEnded;
    Target writtenTarget = choices.mode() == Mode.IMPORT ? target : null;
    try (IdListing listing = new IdListing();
        IdListing toVisit = new IdListing()) {
      scan(runner, "Listing snapshots and deletions", listing, tables::listDeletionsAndSnapshots);
      scan(runner, "Listing events", listing, this::listEvents);
      forEachBucket(
          runner, "Looking for changes", listing, ids -> ids.forEach(id -> select(id, toVisit)));
      listingEnded = System.nanoTime();
      forEachBucket(
          runner,
          writtenTarget == null ? "Reading" : "Importing",
          toVisit,
          ids -> ids.forEach(this::visit));
    } finally {
      if (writtenTarget != null) {
        writtenTarget.end(); // Ends and seals the log of the import's writer.
      }
    }
    long visitNanos = System.nanoTime() - listingEnded;
    long listingNanos = listingEnded - began;
    report(writtenTarget, connectNanos, listingNanos, visitNanos);
  }

  /** Records how long the application must stop for the last import, and that this run is done. */
  private void report(
      @Nullable Target writtenTarget, long connectNanos, long listingNanos, long visitNanos) {
    if (writtenTarget == null) {
      long stopSeconds = estimate.seconds(connectNanos, listingNanos, /* repeatedNanos= */ 0);
      results.expect(stopSeconds, /* millisPerId= */ null);
      results.complete(/* feedEnd= */ Optional.empty());
    } else {
      // The next run visits those ids again that have got no fingerprint.
      long repeatedNanos =
          estimate.repeatedNanos(visitNanos, writtenTarget.fingerprints().stored());
      results.expect(
          estimate.seconds(connectNanos, listingNanos, repeatedNanos),
          estimate.millisPerId(visitNanos));
      results.complete(writtenTarget.feedEnd());
    }
  }

  /** Lists both sides in one pass, because each has its own rate. */
  private void listEvents(TokenRange range, IdListing listing) {
    tables.keys().list(range, listing);
    if (target != null) {
      target.list(range, listing);
    }
  }

  private void select(ListedId listed, IdListing toVisit) {
    if (!listed.isInSource() && !listed.has(Fact.IMPORTED)) {
      return; // An id of the target that has nothing to do with this source.
    }
    estimate.listed(listed);
    boolean isSkipped =
        choices.mode() == Mode.IMPORT && requireNonNull(target).fingerprints().isUnchanged(listed);
    if (!isSkipped) {
      listed.copyTo(toVisit);
    } else if (listed.isInSource()) {
      results.addUnchanged(IdResult.unchanged(listed));
    }
  }

  /** A listing divides its ids into buckets by their hash. Each bucket is a part of the pass. */
  private void forEachBucket(
      PassRunner runner, String title, IdListing listing, Consumer<List<ListedId>> action) {
    int[] buckets = listing.buckets();
    runPass(runner, new Pass(title, buckets.length, index -> listing.read(buckets[index], action)));
  }

  private void scan(
      PassRunner runner, String title, IdListing listing, BiConsumer<TokenRange, IdListing> list) {
    runPass(
        runner,
        new Pass(title, TOKEN_RANGES, i -> list.accept(TokenRange.part(i, TOKEN_RANGES), listing)));
  }

  private void runPass(PassRunner runner, Pass pass) {
    runner.run(pass, /* done= */ new BitSet(), /* isEnough= */ () -> false, this::keepWriterAlive);
  }

  /** Runs every few seconds during a pass, so that the import's writer sends its heartbeats. */
  private void keepWriterAlive() {
    if (target != null && choices.mode() == Mode.IMPORT) {
      target.node().maintain();
    }
  }

  private void visit(ListedId listed) {
    try {
      PersistenceIds.check(listed.id());
    } catch (IllegalArgumentException e) {
      results.add(IdResult.failed(listed.id(), Kind.TOO_LARGE, String.valueOf(e.getMessage())));
      return;
    }
    attemptWithRetries(listed);
  }

  /** The first retry follows at once, later ones after a pause. */
  private void attemptWithRetries(ListedId listed) {
    for (int attempt = 1; ; attempt++) {
      try {
        attempt(listed, /* isRetry= */ attempt > 1).ifPresent(results::add);
        estimate.visited();
        consecutiveFailures.set(0);
        return;
      } catch (CancellationException | UncheckedIOException e) {
        throw e;
      } catch (RuntimeException e) {
        if (attempt == ATTEMPTS) {
          giveUp(listed, e);
          return;
        } else if (attempt > 1 && target != null) {
          target.node().reads().waitAMoment();
        }
      }
    }
  }

  /** Reports the id as failed. Ends the whole run if too many ids have failed in a row. */
  private void giveUp(ListedId listed, RuntimeException failure) {
    String reason = failure instanceof StorageException ? failure.getMessage() : failure.toString();
    results.add(IdResult.failed(listed.id(), Kind.FAILED, String.valueOf(reason)));
    if (consecutiveFailures.incrementAndGet() >= MAX_FAILURES) {
      throw failure;
    }
  }

  /**
   * Reads both sides of an id, and handles it. Empty if there is nothing to report.
   *
   * @param isRetry whether to read even the tables in which the listing has not found the id
   */
  private Optional<IdResult> attempt(ListedId listed, boolean isRetry) {
    Copy copy = target == null ? Copy.withoutStream(new TreeMap<>()) : target.read(listed, isRetry);
    if (choices.mode() == Mode.IMPORT && !copy.isLogged()) {
      // A killed run may have left a batch unlogged. Claiming the stream logs it. Do that even if
      // the id has problems, or the batch would reach the feed after the offset that is printed.
      requireNonNull(target).own(listed.id());
      copy = target.read(listed, isRetry);
    }
    boolean wasLastUsedByImport = copy.holder() == Holder.IMPORT;
    if (wasLastUsedByImport && Original.hasNoEvents(tables, listed)) {
      return withoutEvents(Original.read(tables, listed, ALL_TABLES), copy);
    }
    boolean readsAllTables = isRetry || !listed.isInSource();
    Original original = Original.read(tables, listed, readsAllTables);
    return Optional.of(IdImport.run(tables, target, choices, original, copy));
  }

  /** Handles an imported id without events in the source. Empty if both sides have nothing. */
  private Optional<IdResult> withoutEvents(Original original, Copy copy) {
    boolean hasOnlySnapshots = !copy.hasEvents() && !original.snapshots().isEmpty();
    if (hasOnlySnapshots) {
      return Optional.of(IdImport.run(tables, target, choices, original, copy));
    }
    if (copy.hasEvents() || !copy.snapshots().isEmpty()) {
      return Optional.of(removedFromSource(original, copy));
    }
    if (choices.mode() == Mode.IMPORT) {
      // The id was deleted on both sides. With this fingerprint, the next run skips it.
      Fingerprints fingerprints = requireNonNull(target).fingerprints();
      fingerprints.store(original.listed().id(), RowSum.NONE, /* deletedTo= */ 0, copy.owner());
    }
    return Optional.empty();
  }

  /** Deletes the copy, but only on request: emptied old tables must not empty the new ones. */
  private IdResult removedFromSource(Original original, Copy copy) {
    String id = original.listed().id();
    boolean isAllGone = original.snapshots().isEmpty(); // The source has nothing of the id.
    String detail =
        "it was imported, and the old tables have %s any more; "
            .formatted(isAllGone ? "nothing of it" : "none of its events");
    if (choices.mode() != Mode.IMPORT || !choices.deleteRemoved()) {
      String advice = "import with --delete-removed to delete " + (isAllGone ? "it" : "them");
      return IdResult.failed(id, Kind.REMOVED, detail + advice);
    }
    StreamWrites writes =
        new StreamWrites(
            requireNonNull(target),
            id,
            copy,
            /* sourceDeletedTo= */ copy.highest(),
            /* sourceSnapshot= */ -1);
    writes.delete();
    String deleted = detail + (isAllGone ? "it is" : "they are") + " deleted now";
    ImportFinding note = new ImportFinding(id, Kind.REMOVED, /* problem= */ false, null, deleted);
    if (isAllGone) {
      copy.snapshots().keySet().forEach(writes::deleteSnapshot);
      return IdResult.of(note);
    }
    Copy emptied = target.read(original.listed(), ALL_TABLES);
    return IdImport.run(tables, target, choices, original, emptied).with(note);
  }
}
