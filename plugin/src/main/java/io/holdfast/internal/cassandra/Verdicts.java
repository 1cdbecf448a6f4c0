// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.cassandra.schema.DamageRecord;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import io.holdfast.internal.cassandra.schema.Truncations;
import io.holdfast.internal.fitness.Check;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.KnownWrites.Written;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the evidence of lost data into findings: that of this node, which it adds to the {@link
 * DamageRecord}, and that of the record. So all nodes reach the same verdict, also after restarts.
 *
 * <p>The store is emptied if each table of the streams was truncated or has no row, as between two
 * tests. Nothing contradicts another row then, so the node forgets what it knew. It may notice that
 * in the middle of the next round of truncations. So the tables that it finds empty count as
 * emptied until its next operation on a stream. Thread-safe.
 */
final class Verdicts {
  private static final int MAX_NAMED = 10;

  private final String keyspace;
  private final Fitness fitness;
  private final Truncations truncations;
  private final @Nullable DamageRecord record;
  private final Supplier<CompletionStage<Boolean>> mayRecord;
  private final Supplier<CompletionStage<?>> forget;
  private final SharedRead<Void> reviews = new SharedRead<>(this::reviewNow);
  private final SharedRead<Boolean> truncationReads = new SharedRead<>(this::readNewTruncations);

  @GuardedBy("this")
  private final Set<Entry> own = new HashSet<>();

  /** Null before the first review. */
  @GuardedBy("this")
  private @Nullable List<Entry> recorded;

  /** Whether the store may have been emptied since the last review. */
  @GuardedBy("this")
  private boolean hasNewTruncation;

  private volatile Set<String> foundEmpty = Set.of();

  @GuardedBy("this")
  private long emptyings;

  private volatile CompletableFuture<Long> era = completedFuture(0L);

  /**
   * @param record null if this node neither obeys it nor adds to it
   * @param mayRecord false if a command has locked the store since, and may have removed the data
   * @param forget drops all that the node knows of an emptied store
   */
  Verdicts(
      String keyspace,
      Fitness fitness,
      Truncations truncations,
      @Nullable DamageRecord record,
      Supplier<CompletionStage<Boolean>> mayRecord,
      Supplier<CompletionStage<?>> forget) {
    this.keyspace = keyspace;
    this.fitness = fitness;
    this.truncations = truncations;
    this.record = record;
    this.mayRecord = mayRecord;
    this.forget = forget;
  }

  /** Completed. It grows whenever a stream may have changed without a revocation. */
  CompletionStage<Long> era() {
    return era;
  }

  synchronized long emptyings() {
    return emptyings;
  }

  /** Whether the next operation on a stream must wait for a review, and then call this again. */
  boolean wasJustEmptied() {
    return !foundEmpty.isEmpty();
  }

  void usedAgain() {
    foundEmpty = Set.of();
  }

  /** Reads the record and the truncations, and records this node's evidence. */
  CompletionStage<Void> review() {
    return reviews.get();
  }

  /** Costs a single request, unless a table was truncated. */
  CompletionStage<Void> reviewIfTruncated() {
    return truncationReads.get().thenCompose(found -> found ? review() : completedFuture(null));
  }

  /** Ignores losses that were found before the store was last emptied. */
  synchronized void addLosses(List<Entry> losses, long emptyingsBefore) {
    if (emptyings == emptyingsBefore) {
      add(losses);
    }
  }

  /** Takes effect at once. The next review records it. */
  synchronized void add(Collection<Entry> found) {
    if (own.addAll(found)) {
      publish();
    }
  }

  synchronized boolean hasUnrecorded() {
    return record != null && !unrecorded().isEmpty();
  }

  synchronized List<Entry> losses() {
    return evidence().filter(Entry::isLoss).toList();
  }

  /** Ends losses whose rows are back. Those that stop all streams end only together. */
  CompletionStage<Void> end(Set<Entry> back) {
    boolean isStoreBack =
        losses().stream().allMatch(one -> one.kind() == Kind.LOST || back.contains(one));
    Predicate<Entry> ended = one -> back.contains(one) && (one.kind() == Kind.LOST || isStoreBack);
    return back.stream().anyMatch(ended)
        ? remove(ended).thenRun(this::publish)
        : completedFuture(null);
  }

  synchronized boolean isAccepted(Written written) {
    return recorded != null
        && recorded.stream()
            .anyMatch(one ->
                one.kind() == Kind.ACCEPTED
                    && one.subject().equals(written.persistenceId())
                    && one.epoch() > written.epoch());
  }

  /** Only reads them. The next review judges the new ones. */
  CompletionStage<Boolean> readTruncations() {
    return truncationReads.get();
  }

  private CompletionStage<Boolean> readNewTruncations() {
    return truncations.readNew().thenApply(this::addTruncations);
  }

  private synchronized boolean addTruncations(Set<String> tables) {
    tables.forEach(table -> own.add(Entry.ofTable(Kind.TRUNCATED, table, "was truncated")));
    hasNewTruncation |= !tables.isEmpty();
    return hasNewTruncation;
  }

  private CompletionStage<Void> reviewNow() {
    CompletionStage<List<Entry>> read = record == null ? completedFuture(List.of()) : record.read();
    return read.thenCombine(truncationReads.get(), (entries, isTruncated) -> learn(entries))
        .thenCompose(truncated -> truncated.isEmpty() ? completedFuture(null) : judge(truncated))
        .whenComplete((judged, failure) -> publish())
        .thenCompose(judged -> store().exceptionally(failure -> null));
  }

  /** Returns the truncated tables, if one of them is new. */
  private synchronized Set<String> learn(List<Entry> entries) {
    if (recorded == null) { // This node has started too late to see these truncations.
      hasNewTruncation |=
          own.addAll(entries.stream().filter(one -> one.kind() == Kind.TRUNCATED).toList());
    } else if (!entries.equals(recorded)) {
      beginEra();
    }
    recorded = entries;
    Set<String> truncated = new HashSet<>();
    for (Entry one : own) {
      if (hasNewTruncation && one.kind() == Kind.TRUNCATED) {
        truncated.add(one.subject());
      }
    }
    hasNewTruncation = false;
    return truncated;
  }

  @GuardedBy("this")
  private void beginEra() {
    era = era.thenApply(number -> number + 1);
  }

  private CompletionStage<Void> judge(Set<String> truncated) {
    Set<String> emptied = new HashSet<>(truncated);
    emptied.addAll(foundEmpty);
    if (Collections.disjoint(emptied, Truncations.OF_STREAMS)) {
      return completedFuture(null);
    }
    return truncations
        .readEmpty()
        .thenCompose(empty -> {
          emptied.addAll(empty);
          return emptied.containsAll(Truncations.OF_STREAMS)
              ? beginAnew(empty)
              : completedFuture(null);
        })
        .whenComplete((done, failure) -> judgeAgainAfter(failure));
  }

  private synchronized void judgeAgainAfter(@Nullable Throwable failure) {
    hasNewTruncation |= failure != null;
  }

  private CompletionStage<Void> beginAnew(Set<String> empty) {
    CompletionStage<?> forgotten = forget.get();
    truncations.forgetOtherNodes();
    synchronized (this) {
      emptyings++;
      beginEra();
      foundEmpty = empty;
    }

    fitness.find(
        Check.EMPTIED,
        Set.of(),
        Optional.of(
            Check.EMPTIED.explain(
                "The streams of keyspace '%s' were all emptied, so this node forgets them"
                    .formatted(keyspace))));
    fitness.find(Check.EMPTIED, Set.of(), Optional.empty());
    return forgotten.thenCompose(done -> remove(one -> one.kind() != Kind.DROPPED));
  }

  private CompletionStage<Void> remove(Predicate<Entry> ended) {
    return (record == null ? CompletableFuture.<Void>completedFuture(null) : record.remove(ended))
        .thenRun(() -> {
          synchronized (this) {
            own.removeIf(ended);
            recorded = recorded == null ? null : recorded.stream().filter(ended.negate()).toList();
          }
        });
  }

  private CompletionStage<Void> store() {
    DamageRecord target = record;
    List<Entry> missing = unrecorded();
    return target == null || missing.isEmpty() || fitness.isShutOut()
        ? completedFuture(null)
        : mayRecord.get().thenCompose(may -> may ? target.add(missing) : completedFuture(null));
  }

  private synchronized List<Entry> unrecorded() {
    List<Entry> known = recorded == null ? List.of() : recorded;
    return evidence().filter(one -> !known.contains(one)).toList();
  }

  @GuardedBy("this")
  private Stream<Entry> evidence() {
    return Stream.concat(own.stream(), recorded == null ? Stream.empty() : recorded.stream())
        .filter(one -> !one.isLoss() || !isAccepted(one.written()))
        .distinct();
  }

  private synchronized void publish() {
    String lost = "has lost writes that Cassandra had acknowledged: %s";
    boolean isWidespread = evidence().anyMatch(one -> one.kind() == Kind.WIDESPREAD);
    publish(
        Check.WIDESPREAD_LOSS,
        Set.of(Kind.WIDESPREAD),
        lost + ". Other streams have probably lost writes, too");
    // Its text would promise that the other streams are served.
    publish(Check.LOST_WRITE, isWidespread ? Set.of() : Set.of(Kind.LOST), lost);
    publish(
        Check.GONE_BACK,
        Set.of(Kind.GONE_BACK),
        lost
            + ". Other streams may have lost writes, too: see docs/operations/recovery.md, \"Returning to service\"");
    publish(Check.REMOVED_TABLE, Set.of(Kind.TRUNCATED, Kind.DROPPED), "has lost data: %s");
  }

  @GuardedBy("this")
  private void publish(Check check, Set<Kind> kinds, String format) {
    Map<String, String> named = new TreeMap<>();
    evidence()
        .filter(one -> kinds.contains(one.kind()))
        .forEach(one ->
            named.putIfAbsent(
                one.subject(),
                (one.isLoss() ? "stream '" + one.subject() + "' " : "table " + one.subject() + " ")
                    + one.finding()));
    String list = named.values().stream().limit(MAX_NAMED).collect(joining("; "));
    if (named.size() > MAX_NAMED) {
      list +=
          "; and %s more, which `holdfast settings show` lists".formatted(named.size() - MAX_NAMED);
    }
    String text = check.explain("Keyspace '" + keyspace + "' " + format.formatted(list));
    fitness.find(check, named.keySet(), named.isEmpty() ? Optional.empty() : Optional.of(text));
  }
}
