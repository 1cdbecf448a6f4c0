// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fence.ModelEvents.Clearing;
import io.holdfast.internal.fence.ModelEvents.Pair;
import io.holdfast.internal.fence.ModelEvents.Row;
import io.holdfast.internal.fence.ModelEvents.Slice;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.AdoptionPlace;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LoneWriterStorage;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.internal.writerlog.WriterLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Cassandra as the protocol sees it, for one stream: each request takes effect at one moment, which
 * the search chooses, and is answered; or its answer is lost, and it takes effect at any later time
 * or never.
 *
 * <p>Where the bounds ask for them, the stream's events have three {@linkplain ModelEvents
 * replicas}: a write is answered when it has reached two, and reaches the third later or never; one
 * without an answer reaches any of them; and a read is answered by two. All else is a single row
 * that is read and written whole, which behaves alike with one replica and with three: what a read
 * shows is at quorum from then on, and a write that reached too few takes effect with the first
 * read that sees it. Without replicas, the reader of a tail may still see the last row of a batch
 * that has not taken effect, and make that one readable to all.
 *
 * <p>Bids are as a quorum shows them: one that is on its way may be seen by a read and missed by a
 * later one, until its write, or a read that has seen it, has ended. So a read that sees such a bid
 * takes two steps, and is answered with the second.
 *
 * <p>That an answer may arrive long after the effect needs no steps of its own: whatever happens
 * meanwhile could as well happen before what the answer sets off. The exception is the insert of an
 * early entry, whose answer races with a timer. An answer that is lost after the effect is one that
 * is lost before, with the effect coming at once. Rows that are cleared, and requests that can have
 * no effect any more, are dropped, so that states that differ in nothing else are one.
 */
final class ModelStorage {
  /** The effect of a request on storage. */
  private interface Effectful<T> {
    T takeEffect();

    /** Whether it could not make a difference any more. */
    default boolean isSpent() {
      return false;
    }
  }

  /** A request that reads from two replicas, or writes to them. */
  private interface Replicated<T> extends Effectful<T> {
    T takeEffect(Pair pair);

    @Override
    default T takeEffect() {
      return takeEffect(Pair.SINGLE);
    }
  }

  /** A request that each replica executes by itself. */
  private interface ReplicatedWrite extends Replicated<Boolean> {
    void reach(int replica);

    boolean isSpent(int replica);

    @Override
    default Boolean takeEffect(Pair pair) {
      reach(pair.first());
      reach(pair.second());
      return true;
    }
  }

  /** A request that has no answer yet. */
  final class Request {
    final int writer;
    final String label;
    private final boolean write;
    private final boolean conditional;
    private final Effectful<?> effect;
    private final CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
    private boolean expired;
    private boolean resent;

    /** The replicas that it has not reached, if it is a write to replicas. */
    private final TreeSet<Integer> remaining = new TreeSet<>();

    private Request(
        int writer, String label, boolean write, boolean conditional, Effectful<?> effect) {
      this.writer = writer;
      this.label = label;
      this.write = write;
      this.conditional = conditional;
      this.effect = effect;
      for (int i = 0; i < events.replicas() && effect instanceof ReplicatedWrite; i++) {
        remaining.add(i);
      }
    }

    /** Whether an actor waits for it, perhaps. */
    boolean isOfActor() {
      return !label.startsWith(LOG) && !label.equals(PAUSE);
    }

    /** A marker that gets no answer is sent again, as if the first one had come later. */
    boolean mayBeLost() {
      return write && !(effect instanceof Log log && log.isMarker());
    }

    /** Whether it is a plain write, of which Holdfast may send a second copy. */
    boolean mayBeHedged() {
      return write && !conditional;
    }

    void succeedBeforeItsDuplicate() {
      duplicate = this;
      succeed(Pair.SINGLE);
    }

    boolean mayBeResent() {
      return (effect instanceof Update || effect instanceof Decide) && !expired;
    }

    /** Nobody waits for the first attempt any more, and the second one gets the answer. */
    void resend() {
      resent = true;
      orphans.add(new Request(writer, label, write, conditional, effect));
      prune();
    }

    private RowUpdate repeated(RowUpdate update) {
      if (fault == Fault.EPOCH_TAKEN_FOR_OWN_CLAIM
          && effect instanceof Update claim
          && claim.write instanceof Take take
          && take.next.epoch() == epoch(ownership)) {
        return new RowUpdate(true, true);
      }
      Fault hiding =
          update.wasApplied() ? Fault.EPOCH_KEPT_AFTER_RESEND : Fault.OWN_EFFECT_TAKEN_FOR_REFUSAL;
      return new RowUpdate(update.wasApplied(), fault != hiding);
    }

    /** A row of the log that is replaced where storage refuses it. */
    boolean isBatchesRow() {
      return effect instanceof Log log && !log.isMarker();
    }

    boolean isExpired() {
      return expired;
    }

    /** The replicas that may answer it. */
    List<Pair> pairs(ModelEvents.Differences replicas) {
      return effect instanceof Replicated ? replicas.unlikePairs() : List.of(Pair.SINGLE);
    }

    void succeed(Pair pair) {
      requests.remove(this);
      Object result =
          effect instanceof Replicated<?> replicated
              ? replicated.takeEffect(pair)
              : effect.takeEffect();
      remaining.remove(pair.first());
      remaining.remove(pair.second());
      if (hints && !remaining.isEmpty()) {
        orphans.add(this);
      }
      prune();
      future.complete(resent && result instanceof RowUpdate update ? repeated(update) : result);
    }

    /** The replicas that it may reach, and no other with it. */
    List<Integer> reachable(ModelEvents.Differences replicas) {
      return events.replicas() > 1 ? replicas.unlike(remaining) : List.of();
    }

    /** Whether it may reach a replica before it is answered. */
    boolean mayReachOne() {
      return remaining.size() == 3;
    }

    /** Whether it may take effect in a step before that of its answer. */
    boolean mayBeAnsweredLater() {
      return earlyEntries && events.replicas() == 1 && effect instanceof Insert && !isSpent();
    }

    void reach(int replica) {
      remaining.remove(replica);
      ((ReplicatedWrite) effect).reach(replica);
      if (remaining.isEmpty()) {
        orphans.remove(this);
      }
      prune();
    }

    private boolean isSpent() {
      return effect instanceof ReplicatedWrite replicated
          ? remaining.stream().allMatch(replicated::isSpent)
          : effect.isSpent();
    }

    void lose() {
      requests.remove(this);
      if (write && !expired && !isSpent() && !isRepeated()) {
        orphans.add(this);
      }
      Effect reported = fault == Fault.NO_ANSWER_TAKEN_FOR_NOT_SENT ? Effect.NONE : Effect.UNKNOWN;
      future.completeExceptionally(new StorageException("no answer", reported));
    }

    /** Whether it is a row of the log that was sent before, and may come late already. */
    private boolean isRepeated() {
      return effect instanceof Log
          && orphans.stream().anyMatch(orphan -> orphan.label.equals(label));
    }

    /** The connection was cut before anything was sent. */
    void refuse() {
      requests.remove(this);
      future.completeExceptionally(new StorageException("not sent", Effect.NONE));
    }

    /** Which bids on their way it may see: any, if it reads the stream's row. */
    List<List<Bid>> sightings() {
      return writer < writers && effect instanceof Look look && look.seen == null
          ? someOf(bidsOnTheWay())
          : List.of();
    }

    /** Takes the first step of a read that sees bids on their way. */
    void see(List<Bid> some) {
      ((Look) effect).see(some);
    }

    String state() {
      String seen = effect instanceof Look look && look.seen != null ? " saw " + look.seen : "";
      return label + seen + (expired ? " expired" : "") + (resent ? " again" : "");
    }
  }

  /** Stands for a deleted event among those that a reader knows. */
  static final String DELETED = "deleted";

  private static final UUID NOBODY = new UUID(99, 0);

  private static final String OWNER = "owner";
  private static final String CLAIM = "claim";
  private static final String TAIL = "tail";
  private static final String REMAINS = "remains";
  private static final String LOG = "log ";
  private static final String UNLOGGED = LOG + "has not ";
  private static final String PAUSE = "pause";
  private static final String GRACE = LOG + "waits no longer for the insert";

  /**
   * How long a log row takes. This makes the grace of an early entry longer than a marker's delay.
   */
  private static final Duration ROW_TIME = Duration.ofMillis(11);

  /**
   * The pauses by which a marker yields to a batch: twice the time of one to four rows, less the
   * marker's first delay. They end at once, because that delay can already last for any time.
   */
  private static final Set<Long> YIELD_MILLIS = Set.of(12L, 34L, 56L, 78L);

  private final ModelEvents events;
  private final int writers;
  private final boolean cleanUps;
  private final boolean hints;
  private final boolean pages;
  private final boolean logDeletions;
  private final boolean sweep;
  private final boolean closing;
  private final boolean damage;
  private final boolean imports;
  private final boolean sealing;
  private final boolean earlyEntries;
  private final boolean revocationCopies;

  /** Whether a read of a log must be remembered, because it decides steps much later. */
  private final boolean notesLogReads;

  private final Fault fault;

  /** The cells of the stream's row that conditional writes set. */
  private @Nullable StreamOwnership ownership;

  /** The whole row, with the bids that still count. */
  private @Nullable StreamOwnership shown;

  private long contested = StreamOwnership.NEVER_CONTESTED;

  private final TreeMap<UUID, TreeMap<UUID, Map<String, Long>>> inboxes = new TreeMap<>();
  private final TreeMap<UUID, TreeMap<Long, LogRow>> logs = new TreeMap<>();
  private final TreeMap<UUID, Decision> decisions = new TreeMap<>();

  boolean hasInventedCommit;

  /** The highest revoked epoch of each writer, as readers find it. No clean-up removes it. */
  private final TreeMap<UUID, Long> copies = new TreeMap<>();

  /** Where the logs begin of which rows were deleted. */
  private final TreeMap<UUID, Long> logBegins = new TreeMap<>();

  /** Acknowledged batches whose entries were deleted. */
  private final TreeSet<String> deletedEntries = new TreeSet<>();

  /** Batches that are recorded as unlogged. */
  private final TreeSet<String> unlogged = new TreeSet<>();

  /** The recorded adoptions, by the epoch of their batches. */
  private final TreeMap<Long, AdoptionPlace> adoptions = new TreeMap<>();

  /** The list of writers, if a sweep needs it. */
  private final TreeSet<UUID> listed = new TreeSet<>();

  private final TreeMap<UUID, Long> limits = new TreeMap<>();
  private final TreeMap<UUID, Long> closedAt = new TreeMap<>();
  private final TreeMap<UUID, Seal> seals = new TreeMap<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<Request> orphans = new ArrayList<>();
  private boolean hasGotInsert;

  /** A write that was answered, and whose second copy is still on its way. */
  private @Nullable Request duplicate;

  ModelStorage(Bounds bounds, Fault fault) {
    this.events = new ModelEvents(bounds.replicas(), bounds.partitionSize());
    this.writers = bounds.writers();
    this.hints = bounds.hints();
    this.pages = bounds.pages();
    this.logDeletions = bounds.logDeletions() > 0;
    this.sweep = bounds.sweep();
    this.closing = bounds.closing();
    this.damage = bounds.damage() || bounds.halfRows();
    this.revocationCopies = bounds.revocationCopies();
    this.notesLogReads = logDeletions || bounds.halfRows();
    this.imports = bounds.imports();
    this.sealing = bounds.seals();
    this.earlyEntries = bounds.earlyEntries();
    this.cleanUps = bounds.cleanUps() > 0;
    this.fault = fault;
  }

  /** The stream's row as all can see it. */
  @Nullable StreamOwnership ownership() {
    return shown;
  }

  /** The row if it had these bids, too. */
  private @Nullable StreamOwnership rowWith(List<Bid> more) {
    List<Bid> all = new ArrayList<>(shown == null ? List.of() : shown.bids());
    all.addAll(more);
    return StreamOwnership.of(ownership, all, contested).orElse(null);
  }

  void claimRow(StreamOwnership claimed) {
    ownership = claimed;
    shown = rowWith(List.of());
  }

  private Set<Bid> bidsOnTheWay() {
    Set<Bid> all = new TreeSet<>(Comparator.comparing(Bid::owner));
    for (List<Request> some : List.of(requests, orphans)) {
      for (Request request : some) {
        if (request.effect instanceof Announce announce && !announce.isSpent()) {
          all.add(announce.bid);
        }
      }
    }
    return all;
  }

  /** All parts of a set but the empty one. */
  private static List<List<Bid>> someOf(Set<Bid> all) {
    List<List<Bid>> parts = new ArrayList<>(List.of(List.of()));
    for (Bid one : all) {
      for (List<Bid> part : List.copyOf(parts)) {
        List<Bid> longer = new ArrayList<>(part);
        longer.add(one);
        parts.add(longer);
      }
    }
    return parts.subList(1, parts.size());
  }

  boolean hasGotInsert() {
    return hasGotInsert;
  }

  List<Request> requests() {
    return requests;
  }

  /** Saves the step between a request and its effect, where it could as well be sent later. */
  void answerLastRequest() {
    requests.get(requests.size() - 1).succeed(Pair.SINGLE);
  }

  List<Request> orphans() {
    return orphans;
  }

  /** A write that nobody waits for takes effect. */
  void takeEffectLate(Request orphan) {
    orphans.remove(orphan);
    orphan.effect.takeEffect();
    prune();
  }

  boolean hasDuplicate() {
    return duplicate != null;
  }

  /** It may come after anything: a deletion, a claim, or the end of its writer. */
  void deliverDuplicate() {
    Effectful<?> late = requireNonNull(duplicate).effect;
    duplicate = null;
    if (fault == Fault.DUPLICATE_WITH_NEW_TIME && late instanceof Insert insert) {
      late = insert.later();
    }
    if (!late.isSpent()) {
      late.takeEffect();
    }
    prune();
  }

  /** For each replica which writes have not reached it. */
  private List<String> marks() {
    if (events.replicas() == 1) {
      return List.of("");
    }
    boolean alike =
        java.util.stream.Stream.of(requests, orphans)
            .flatMap(List::stream)
            .allMatch(request -> request.remaining.isEmpty() || request.remaining.size() == 3);
    if (alike) {
      return List.of("", "", "");
    }
    List<String> marks = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      int replica = i;
      marks.add(
          java.util.stream.Stream.of(requests, orphans)
              .flatMap(List::stream)
              .filter(request -> request.remaining.contains(replica))
              .map(request -> request.label + "?")
              .sorted()
              .collect(Collectors.joining()));
    }
    return marks;
  }

  /** Which replicas differ now. */
  ModelEvents.Differences replicas() {
    return events.new Differences(marks());
  }

  /** Somebody else reads a part of all rows. */
  void readPart(Pair pair, ModelEvents.Part part) {
    events.repair(pair, events.everything(), part);
    prune();
  }

  /** A replica is replaced by an empty one, once the other two have all that they show together. */
  void replace(int replica) {
    events.repair(
        new Pair(replica == 0 ? 1 : 0, replica == 2 ? 1 : 2),
        events.everything(),
        ModelEvents.Part.WHOLE);
    events.replace(replica);
    requests.stream()
        .filter(request -> request.effect instanceof ReplicatedWrite)
        .forEach(request -> request.remaining.add(replica));
    prune();
  }

  /** A replica loses its rows, which are all recent, and nobody repairs the others first. */
  void forget(int replica) {
    events.replace(replica);
  }

  /**
   * The batches of which the reader of a tail may see, and repair, the last row alone: those that
   * so far have reached a minority of the replicas.
   */
  List<Request> minorities(Request tail) {
    return tail.label.equals(TAIL) && events.replicas() == 1
        ? java.util.stream.Stream.concat(requests.stream(), orphans.stream())
            .filter(request -> request.effect instanceof Insert insert && insert.hasMany())
            .toList()
        : List.of();
  }

  /** The rows of the batches of one event that may still arrive. */
  List<Row> singleRowsInFlight() {
    return java.util.stream.Stream.concat(requests.stream(), orphans.stream())
        .filter(one -> one.effect instanceof Insert insert && !insert.hasMany() && !one.isSpent())
        .map(one -> ((Insert) one.effect).batch.get(0))
        .toList();
  }

  /** Makes some cells of a row readable. */
  void show(Row row, ModelEvents.Part part) {
    events.write(0, row, part);
  }

  /** Runs a check while the rows lack some of their cells. */
  void without(List<Row> rows, ModelEvents.Part part, Runnable check) {
    rows.forEach(row -> events.lose(row, part));
    check.run();
    rows.forEach(row -> events.write(0, row));
  }

  /** Makes the last row of the batch readable, and no other. */
  void repairLastRow(Request minority) {
    ((Insert) minority.effect).repairLastRow();
    prune();
  }

  /** Forgets what nobody can see any more, and who can do nothing any more. */
  void prune() {
    orphans.removeIf(Request::isSpent);
  }

  /**
   * Time passes until revocations have expired, and no conditional update is under way any more.
   */
  void expire() {
    inboxes.clear();
    copies.clear();
    if (fault == Fault.DECISION_EXPIRES) {
      decisions.clear();
    }
    requests.stream()
        .filter(request -> request.conditional)
        .forEach(request -> request.expired = true);
    orphans.removeIf(orphan -> orphan.conditional);
  }

  /** The history as some two replicas show it. */
  List<Row> history() {
    return history(events.replicas() == 1 ? Pair.SINGLE : new Pair(0, 1));
  }

  /** The history as any two replicas show it. */
  List<List<Row>> histories() {
    return replicas().unlikePairs().stream().map(this::history).toList();
  }

  /** The last batch is left out if it is a part of a transaction that is not committed. */
  private List<Row> history(Pair pair) {
    List<Row> rows =
        events.history(
            pair,
            ownership == null ? 0 : ownership.deletedTo(),
            fault == Fault.FILLER_TOLD_BY_ABSENCE);
    while (!rows.isEmpty() && !isCommitted(rows.get(rows.size() - 1))) {
      rows.remove(rows.size() - 1);
    }
    return rows;
  }

  private boolean isCommitted(Row row) {
    return row.transaction() == null || decisions.get(row.transaction()) == Decision.COMMIT;
  }

  @Nullable Decision decision(UUID transaction) {
    return decisions.get(transaction);
  }

  /** Somebody decides a transaction who has to do with other streams. */
  void decideAtOnce(UUID transaction, Decision decision) {
    new Decide(transaction, decision).takeEffect();
    prune();
  }

  /** Stores a decision unless there is one, and returns the stored one. */
  private final class Decide implements Effectful<Decision> {
    private final UUID transaction;
    private final Decision wanted;

    Decide(UUID transaction, Decision wanted) {
      this.transaction = transaction;
      this.wanted = wanted;
    }

    @Override
    public Decision takeEffect() {
      if (!isSpent()) {
        decisions.put(transaction, wanted);
      }
      return requireNonNull(decisions.get(transaction));
    }

    @Override
    public boolean isSpent() {
      return fault == Fault.DECISION_REPLACED
          ? decisions.get(transaction) == wanted
          : decisions.containsKey(transaction);
    }
  }

  /** Rows up to a sequence number that two replicas, whichever, still show. */
  List<Row> upTo(long sequenceNr) {
    return replicas().unlikePairs().stream()
        .flatMap(pair -> events.upTo(pair, sequenceNr).stream())
        .toList();
  }

  private final class Insert implements ReplicatedWrite {
    private final List<Row> batch;

    Insert(List<Row> batch) {
      this.batch = batch;
    }

    Insert later() {
      return new Insert(
          batch.stream()
              .map(row ->
                  new Row(
                      row.sequenceNr(),
                      row.epoch() + 100,
                      row.event(),
                      row.batchFirst(),
                      row.batchLast(),
                      row.writer(),
                      row.logPosition(),
                      row.transaction()))
              .toList());
    }

    boolean hasMany() {
      return batch.size() > 1;
    }

    void repairLastRow() {
      events.write(0, batch.get(batch.size() - 1));
    }

    @Override
    public void reach(int replica) {
      batch.forEach(row -> events.write(replica, row));
    }

    @Override
    public boolean isSpent(int replica) {
      return batch.stream().allMatch(row -> events.isSpent(replica, row));
    }
  }

  /** Adds a bid to the row, without a condition. */
  private final class Announce implements Effectful<Boolean> {
    private final Bid bid;

    Announce(Bid bid) {
      this.bid = bid;
    }

    @Override
    public Boolean takeEffect() {
      shown = after();
      return true;
    }

    private @Nullable StreamOwnership after() {
      boolean replaces =
          fault == Fault.LATE_BID_COUNTS
              && shown != null
              && shown.bids().stream().noneMatch(other -> other.endedEpoch() == bid.endedEpoch());
      return replaces ? StreamOwnership.afterBids(ownership, List.of(bid)) : rowWith(List.of(bid));
    }

    @Override
    public boolean isSpent() {
      return Objects.equals(shown, after());
    }
  }

  /** Marks the row for a full claim, without a condition. */
  private final class Contest implements Effectful<Boolean> {
    private final long claimedEpoch;

    Contest(long claimedEpoch) {
      this.claimedEpoch = claimedEpoch;
    }

    @Override
    public Boolean takeEffect() {
      contested = Math.max(contested, claimedEpoch);
      shown = rowWith(List.of());
      return true;
    }

    @Override
    public boolean isSpent() {
      return claimedEpoch <= contested || claimedEpoch < epoch(ownership);
    }
  }

  /** A bug: events that are stored with the birth of their stream. */
  private static final class AnnounceWithEvents implements Effectful<Boolean> {
    private final Announce birth;
    private final Insert events;

    AnnounceWithEvents(Announce birth, Insert events) {
      this.birth = birth;
      this.events = events;
    }

    @Override
    public Boolean takeEffect() {
      birth.takeEffect();
      return events.takeEffect();
    }

    @Override
    public boolean isSpent() {
      return birth.isSpent() && events.isSpent(0);
    }
  }

  /** A read of the row. */
  private final class Look implements Effectful<Optional<StreamOwnership>> {
    private @Nullable StreamOwnership seen;

    void see(List<Bid> some) {
      seen = rowWith(some);
    }

    @Override
    public Optional<StreamOwnership> takeEffect() {
      StreamOwnership before = seen;
      if (before == null) {
        return Optional.ofNullable(ownership());
      }
      shown = rowWith(before.bids());
      return Optional.of(before);
    }
  }

  /** The answer to one attempt of a conditional update of {@code streams}. */
  private record Update(Effectful<Boolean> write) implements Effectful<RowUpdate> {
    @Override
    public RowUpdate takeEffect() {
      return RowUpdate.once(write.takeEffect());
    }

    @Override
    public boolean isSpent() {
      return write.isSpent();
    }
  }

  /** A conditional update of {@code streams}; expects no row, or one with births only, or all. */
  private final class Take implements Effectful<Boolean> {
    private final StreamOwnership next;
    private final @Nullable StreamOwnership previous;

    Take(StreamOwnership next, @Nullable StreamOwnership previous) {
      this.next = next;
      this.previous = previous;
    }

    @Override
    public Boolean takeEffect() {
      StreamOwnership now = ownership;
      if (isApplied(now)) {
        UUID storedCheck = now == null ? null : now.checkedBy();
        boolean setsCheck = next.checkedBy() != null && fault != Fault.WINNER_STORED_WITHOUT_CHECK;
        claimRow(
            now != null && (fault == Fault.CLAIM_MISSES_DELETION || missesTruncation(now))
                ? now.takenBy(next.owner(), next.epoch(), next.head())
                : next.withCheckBy(setsCheck ? next.checkedBy() : storedCheck));
        return true;
      }
      return false;
    }

    /** A claim writes a truncation only if it changes it. */
    private boolean missesTruncation(StreamOwnership now) {
      return previous != null && !now.truncation().equals(previous.truncation());
    }

    private boolean isApplied(@Nullable StreamOwnership now) {
      if (now == null || previous == null || isSpent() || fault == Fault.CLAIM_MISSES_DELETION) {
        return !isSpent();
      }
      return now.deletedTo() == previous.deletedTo()
          && Objects.equals(now.properties(), previous.properties())
          && (fault == Fault.CLAIM_MISSES_TRUNCATION
              || now.truncation().to() == previous.truncation().to())
          && (fault == Fault.CLAIM_MISSES_CHECK
              || Objects.equals(now.checkedBy(), previous.checkedBy()));
    }

    @Override
    public boolean isSpent() {
      return epoch(ownership) != epoch(previous);
    }
  }

  private static long epoch(@Nullable StreamOwnership row) {
    return row == null ? 0 : row.claimedEpoch();
  }

  /** A conditional update of {@code streams} by the owner. */
  private final class RecordDeletion implements Effectful<Boolean> {
    private final long deletedTo;
    private final @Nullable String properties;
    private final Optional<Truncation> truncation;
    private final long expectedEpoch;

    RecordDeletion(
        long deletedTo,
        @Nullable String properties,
        Optional<Truncation> truncation,
        long expectedEpoch) {
      this.truncation = truncation;
      this.deletedTo = deletedTo;
      this.properties = properties;
      this.expectedEpoch = expectedEpoch;
    }

    @Override
    public Boolean takeEffect() {
      StreamOwnership row = ownership;
      if (row == null || isSpent()) {
        return false;
      }
      claimRow(
          new StreamOwnership(row.owner(), row.epoch(), row.head(), deletedTo, properties)
              .with(truncation.orElse(row.truncation()))
              .withCheckBy(row.checkedBy()));
      return true;
    }

    @Override
    public boolean isSpent() {
      return epoch(ownership) != expectedEpoch;
    }
  }

  /** A conditional update of {@code streams} by the owner, for a transaction. */
  private final class RecordCheck implements Effectful<Boolean> {
    private final UUID transaction;
    private final long expectedEpoch;

    RecordCheck(UUID transaction, long expectedEpoch) {
      this.transaction = transaction;
      this.expectedEpoch = expectedEpoch;
    }

    @Override
    public Boolean takeEffect() {
      StreamOwnership row = ownership;
      if (row == null || isSpent()) {
        return false;
      }
      claimRow(fault == Fault.CHECK_NOT_RECORDED ? row : row.withCheckBy(transaction));
      return true;
    }

    @Override
    public boolean isSpent() {
      return epoch(ownership) != expectedEpoch;
    }
  }

  private final class Clear implements ReplicatedWrite {
    private final Clearing clearing;

    Clear(Clearing clearing) {
      this.clearing = clearing;
    }

    @Override
    public void reach(int replica) {
      events.clear(replica, clearing);
    }

    @Override
    public boolean isSpent(int replica) {
      return events.isSpent(replica, clearing);
    }
  }

  private final class Log implements Effectful<Boolean> {
    private final UUID writer;
    private final LogRow row;
    private final @Nullable LogEntry again;

    boolean isMarker() {
      return row.entries().isEmpty() && row.adopted().isEmpty();
    }

    /**
     * @param again a batch that should not be logged again
     */
    Log(UUID writer, LogRow row, @Nullable LogEntry again) {
      this.writer = writer;
      this.row = row;
      this.again = again;
    }

    @Override
    public Boolean takeEffect() {
      if (again != null) {
        throw new Violation("a batch that was logged and acknowledged is logged again: " + again);
      }
      LogRow before = logs.computeIfAbsent(writer, id -> new TreeMap<>()).put(row.position(), row);
      if (before != null && !before.equals(row)) {
        throw new Violation("two rows at one position of a log: " + before + " and " + row);
      }
      return true;
    }

    @Override
    public boolean isSpent() {
      return log(writer).containsKey(row.position()) || row.position() < logBegin(writer);
    }
  }

  private NavigableMap<Long, LogRow> log(UUID writer) {
    NavigableMap<Long, LogRow> log = logs.get(writer);
    return log == null ? new TreeMap<>() : log;
  }

  /** The rows of a log from a position on, without gap. */
  List<LogRow> log(UUID writer, long from) {
    List<LogRow> found = new ArrayList<>();
    LogRow row = log(writer).get(from);
    while (row != null) {
      found.add(row);
      row = log(writer).get(row.position() + 1);
    }
    return found;
  }

  /** The first position of a log that still has a row. */
  long firstRow(UUID writer) {
    return log(writer).isEmpty()
        ? logBegin(writer)
        : Math.min(logBegin(writer), log(writer).firstKey());
  }

  /** Where a log begins for new readers. */
  long logBegin(UUID writer) {
    return logBegins.getOrDefault(writer, LogRow.FIRST_POSITION);
  }

  /** The first position of a log that has no row. */
  long logEnd(UUID writer) {
    NavigableMap<Long, LogRow> log = log(writer);
    long end = logBegin(writer);
    while (log.containsKey(end)) {
      end++;
    }
    return end;
  }

  private boolean deleteLogRows(UUID writer, long to) {
    Map<Long, Set<Integer>> voided = new HashMap<>();
    log(writer).values().forEach(row -> voided.putAll(row.voided()));
    NavigableMap<Long, LogRow> deleted = log(writer).headMap(to, false);
    for (LogRow row : deleted.values()) {
      for (int i = 0; i < row.entries().size(); i++) {
        if (!voided.getOrDefault(row.position(), Set.of()).contains(i)) {
          deletedEntries.add(shortened(row.entries().get(i)));
        }
      }
    }
    deleted.clear();
    return true;
  }

  /** Whether a writer is just recording a batch as unlogged. */
  boolean isRecording(int writer) {
    return requests.stream()
        .anyMatch(request -> request.writer == writer && request.label.startsWith(UNLOGGED));
  }

  List<UUID> listed() {
    return List.copyOf(listed);
  }

  /** The end of a closed log; the highest number for any other. */
  long closedAt(UUID writer) {
    return closedAt.getOrDefault(writer, Long.MAX_VALUE);
  }

  Map<UUID, Long> closedLogs() {
    return Map.copyOf(closedAt);
  }

  boolean hasSeal() {
    return !seals.isEmpty();
  }

  boolean isListed(UUID writer) {
    return fault == Fault.LISTED_WITH_FIRST_ROW
        ? !logs.getOrDefault(writer, new TreeMap<>()).isEmpty()
        : listed.contains(writer);
  }

  /** The writers that have logged something. */
  List<UUID> loggers() {
    return List.copyOf(logs.keySet());
  }

  /** All rows that some two replicas show; for those that are settled it does not matter which. */
  List<Row> settled() {
    Pair pair = events.replicas() == 1 ? Pair.SINGLE : new Pair(0, 1);
    return events.everything().stream()
        .flatMap(slice -> events.read(pair, slice, true).stream())
        .toList();
  }

  /** For somebody who does not look whether the last batch is whole. */
  Optional<StoredBatch> lastBatch() {
    List<Row> all = settled();
    return Optional.of(stored(all.get(all.size() - 1)));
  }

  private static StoredBatch stored(Row last) {
    return stored(last, last.sequenceNr());
  }

  private static StoredBatch stored(Row last, long end) {
    return new StoredBatch(
        new LogEntry(World.STREAM, last.batchFirst(), end, last.epoch(), Set.of(), Set.of()),
        last.writer(),
        last.logPosition(),
        last.transaction());
  }

  /** Whether somebody has revoked the stream from its owner, or from one that may be it. */
  boolean isBeingClaimed() {
    StreamOwnership row = ownership();
    return row != null && row.owners().stream().anyMatch(one -> isInInbox(one) || isCopied(one));
  }

  /** Whether both the writer and the readers find a revocation. */
  boolean isRevoked(Owner owner) {
    return isInInbox(owner) && (!revocationCopies || isCopied(owner));
  }

  private boolean isCopied(Owner owner) {
    return copies.getOrDefault(owner.writer(), 0L) >= owner.epoch();
  }

  private boolean isInInbox(Owner owner) {
    return inbox(owner.writer()).stream().anyMatch(r -> r.covers(World.STREAM, owner.epoch()));
  }

  private final class Revoke implements Effectful<Boolean> {
    private final UUID owner;
    private final UUID revocation;
    private final Map<String, Long> streams;

    Revoke(UUID owner, UUID revocation, Map<String, Long> streams) {
      this.owner = owner;
      this.revocation = revocation;
      this.streams = streams;
    }

    @Override
    public Boolean takeEffect() {
      inboxes.computeIfAbsent(owner, id -> new TreeMap<>()).put(revocation, streams);
      return true;
    }

    @Override
    public boolean isSpent() {
      return !cleanUps && inboxes.getOrDefault(owner, new TreeMap<>()).containsKey(revocation);
    }
  }

  private final class CopyRevocation implements Effectful<Boolean> {
    private final Owner owner;

    CopyRevocation(Owner owner) {
      this.owner = owner;
    }

    @Override
    public Boolean takeEffect() {
      copies.merge(owner.writer(), owner.epoch(), Math::max);
      return true;
    }

    @Override
    public boolean isSpent() {
      return isCopied(owner);
    }
  }

  private List<Revocation> copiesOf(UUID writer) {
    Long epoch = copies.get(writer);
    return epoch == null ? List.of() : List.of(new Revocation(NOBODY, Map.of(World.STREAM, epoch)));
  }

  private final class Forget implements Effectful<Boolean> {
    private final UUID owner;
    private final UUID revocation;

    Forget(UUID owner, UUID revocation) {
      this.owner = owner;
      this.revocation = revocation;
    }

    @Override
    public Boolean takeEffect() {
      return inboxes.getOrDefault(owner, new TreeMap<>()).remove(revocation) != null;
    }

    @Override
    public boolean isSpent() {
      return !inboxes.getOrDefault(owner, new TreeMap<>()).containsKey(revocation);
    }
  }

  private List<Revocation> inbox(UUID writer) {
    List<Revocation> all = new ArrayList<>();
    inboxes
        .getOrDefault(writer, new TreeMap<>())
        .forEach((id, streams) -> all.add(new Revocation(id, streams)));
    return all;
  }

  /** All that can make a difference later. */
  void describe(StringBuilder state) {
    StreamOwnership now = ownership();
    state.append(now == null ? "new" : shortened(now)).append('|');
    events.describe(state, marks());
    logs.forEach((writer, log) -> {
      state.append(shortened(writer)).append('[');
      log.values().forEach(row -> state.append(shortened(row)).append(' '));
      state.append(']');
    });
    listed.forEach(writer -> state.append(shortened(writer)).append('!'));
    seals.forEach((writer, seal) -> state.append(shortened(writer)).append(shortened(seal)));
    if (imports) {
      state.append(adoptions);
    }
    if (closing) {
      state.append(limits).append(closedAt);
    }
    inboxes.forEach((writer, all) -> state.append(shortened(writer)).append(all));
    copies.forEach((writer, epoch) -> state.append(shortened(writer)).append('c').append(epoch));
    if (logDeletions) {
      logBegins.forEach(
          (writer, begin) -> state.append(shortened(writer)).append('^').append(begin));
      state.append(unlogged).append(deletedEntries);
    }
    decisions.forEach((transaction, decision) ->
        state.append(shortened(transaction)).append(decision == Decision.COMMIT ? '+' : '-'));
    appendSorted(state, requests.stream().map(request -> request.writer + request.state()));
    appendSorted(state, orphans.stream().map(orphan -> orphan.label));
    state.append(duplicate == null ? "" : duplicate.label);
  }

  private static void appendSorted(StringBuilder state, java.util.stream.Stream<String> items) {
    items.sorted().forEach(item -> state.append(item).append(' '));
    state.append('|');
  }

  private static String shortened(StreamOwnership row) {
    String owners =
        row.isClaimed()
            ? shortened(row.owner()) + " e" + row.epoch()
            : row.bids().stream()
                .map(ModelStorage::shortened)
                .collect(Collectors.joining(", ", "bids ", " on e" + row.claimedEpoch()));
    String deleted = row.deletedTo() == 0 ? "" : " deleted to " + row.deletedTo();
    String properties = row.properties() == null ? "" : " " + row.properties();
    return owners
        + (row.isContested() ? " contested" : "")
        + " head "
        + row.head()
        + deleted
        + properties
        + shortened(row.truncation())
        + checkOf(row);
  }

  private static String shortened(Truncation truncation) {
    return truncation.equals(Truncation.NONE) ? "" : " truncated to " + truncation.to();
  }

  static String checkOf(StreamOwnership row) {
    return row.checkedBy() == null ? "" : " checked by " + shortened(row.checkedBy());
  }

  private static String shortened(Bid bid) {
    String owner = shortened(bid.owner().writer()) + " e" + bid.owner().epoch();
    return bid.isBirth() ? owner : owner + " after e" + bid.endedEpoch() + " at " + bid.head();
  }

  private static String shortened(LogRow row) {
    StringBuilder text = new StringBuilder();
    text.append(row.position()).append(':');
    row.entries().forEach(entry -> text.append(shortened(entry)));
    text.append('<').append(row.settledTo());
    row.voided().forEach((position, void_) -> text.append('-').append(position).append(void_));
    new TreeMap<>(row.after())
        .forEach((w, position) -> text.append('>').append(shortened(w)).append(position));
    row.adopted().forEach(entry -> text.append('+').append(shortened(entry)));
    if (row.deletableTo() > 0) {
      text.append('^').append(row.deletableTo());
    }
    return text.toString();
  }

  private static String shortened(Seal seal) {
    return " sealed at " + seal.logEnd() + new TreeMap<>(seal.after()) + seal.doubts();
  }

  private static String shortened(LogEntry entry) {
    return entry.firstSequenceNr() + "-" + entry.lastSequenceNr() + "e" + entry.epoch();
  }

  /** The number of the actor system, and that of its writer or revocation. */
  private static String shortened(UUID id) {
    return id.getMostSignificantBits() + "." + id.getLeastSignificantBits();
  }

  /** Storage as one writer, or the reader, sees it. */
  class View implements FenceStorage<String>, LoneWriterStorage {
    private final int writer;
    private final List<String> answers;
    private long takenEpoch;
    private int revocations;
    private List<Revocation> staleInbox = List.of();
    private @Nullable Revoke revocationToCome;
    private CompletableFuture<Void> markerAnswer = new CompletableFuture<>();

    /** The last request. A recovery keeps no answers, and may depend on this one. */
    private String last = "";

    /** The stream's row as the last read has shown it, or as a planted one will. */
    private Optional<StreamOwnership> row = Optional.empty();

    /** Whether the last request was made to find out if a batch has lost data. */
    private boolean suspecting;

    /** A birth that goes with the first events. */
    private @Nullable Bid unannounced;

    /** The owners on which a claim depends that knows no prover. */
    private final Map<UUID, Long> previousOwners = new TreeMap<>();

    private final Map<Long, Map<UUID, Long>> planted = new HashMap<>();

    /** Whether what an operation reads first is read at once: it could as well begin later. */
    boolean beginning;

    /** Whether a recovery is under way, and nothing else of this writer. */
    private boolean recovering;

    /** Whether nothing else of this writer runs while it claims the stream from its predecessor. */
    boolean claimsAlone;

    /** Where the answers of a claim begin, if it forgets those that it no longer needs; else -1. */
    private int claimFrom = -1;

    /** Whether all requests are answered at once. */
    boolean immediate;

    /** Whether the inbox is being cleaned up. */
    boolean cleaning;

    /** Whether this is a node that deletes rows of logs. */
    boolean deleting;

    /** The time that the stored log rows have taken. */
    long loggingNanos;

    /**
     * Whether the next fence read is left out: without a closing, an adoption learns nothing from
     * it.
     */
    private boolean skipsConfirmation;

    /** The acknowledged batches whose entries were deleted before the present claim began. */
    List<String> deletedBefore = List.of();

    /** The batches for which the claim has found no proof. It logs them once it has the row. */
    private final List<String> toAdopt = new ArrayList<>();

    /** The writers whose seals this one remembers. */
    private final Set<UUID> knownSeals = new TreeSet<>();

    /** Whether the next read of the row is answered like the last one. */
    boolean repeatsRow;

    /** The answer to the next read of the tail, if a planted bug has read it already. */
    private @Nullable Tail earlyTail;

    /**
     * @param answers gets a note of every answer
     */
    View(int writer, List<String> answers) {
      this.writer = writer;
      this.answers = answers;
    }

    @SuppressWarnings("unchecked")
    private <T> CompletionStage<T> request(
        String label, boolean write, boolean conditional, Effectful<T> effect) {
      if (immediate) {
        return completedFuture(effect.takeEffect());
      }
      suspecting =
          label.equals(REMAINS)
              || (suspecting && (label.startsWith("batch") || label.startsWith("decision")));
      last = label;
      Request request = new Request(writer, label, write, conditional, effect);
      requests.add(request);
      return (CompletionStage<T>)
          request.future.whenComplete(
              (result, failure) -> answers.add(label + "=" + (failure == null ? result : "lost")));
    }

    private <T> CompletionStage<T> write(String label, Effectful<T> effect) {
      return request(label, true, false, effect);
    }

    private CompletionStage<RowUpdate> update(String label, Effectful<Boolean> write) {
      return request(label, true, true, new Update(write));
    }

    private <T> CompletionStage<T> read(String label, Effectful<T> value) {
      return request(label, false, false, value);
    }

    /** Reads events, and makes both replicas alike in what was read, unless nothing may change. */
    private <T> CompletionStage<T> readEvents(
        String label, BiFunction<Pair, List<Slice>, T> value, ModelEvents.Part part) {
      return read(
          label,
          (Replicated<T>)
              pair -> {
                List<Slice> slices = new ArrayList<>();
                T result = value.apply(pair, slices);
                if (!immediate) {
                  events.repair(pair, slices, part);
                }
                return result;
              });
    }

    private ModelEvents.Part tailPart() {
      return fault == Fault.TAIL_READ_IN_PART ? ModelEvents.Part.HEADER : ModelEvents.Part.WHOLE;
    }

    private CompletionStage<Void> done(CompletionStage<Boolean> stage) {
      return stage.thenApply(ignored -> null);
    }

    @Override
    public CompletionStage<Optional<StreamOwnership>> readOwnership(String persistenceId) {
      if (cleaning && fault == Fault.REVOCATION_REMOVED_AT_ONCE) {
        return completedFuture(
            Optional.of(new StreamOwnership(NOBODY, Long.MAX_VALUE, 0, 0, null)));
      }
      if (repeatsRow || (!beginning && isLookPlanted())) {
        repeatsRow = false;
        return completedFuture(row);
      }
      boolean confirmsEarlierReads = !beginning && (suspecting || last.equals(TAIL));
      if (!confirmsEarlierReads) {
        remember(0);
      }
      if (beginning && bidsOnTheWay().isEmpty()) {
        Optional<StreamOwnership> now = Optional.ofNullable(ownership());
        answers.add(OWNER + "=" + now);
        last = OWNER;
        row = now;
        beginning = false;
        return completedFuture(now);
      }
      String after = claimFrom >= 0 && !beginning ? " after " + last.split(" ", 2)[0] : "";
      return read(OWNER + after, new Look())
          .thenApply(found -> {
            row = found;
            return found;
          });
    }

    private boolean isLookPlanted() {
      return switch (fault) {
        case CLAIM_LOOKS_ONCE ->
            last.startsWith(OWNER) && row.filter(found -> !found.isClaimed()).isPresent();
        case DELETION_TAKEN_FOR_DAMAGE -> suspecting;
        case COLD_ROW_READ_ONCE -> last.equals(TAIL);
        case BID_TRUSTS_QUERY -> last.endsWith("unchecked");
        case LOOK_BEFORE_BIRTH -> last.startsWith("announce");
        case EVENTS_BEFORE_LOOK -> unannounced != null;
        case OWN_BIRTHS_TAKEN_FOR_ONE -> last.startsWith("announce") && hasOnlyOwnBirths();
        default -> false;
      };
    }

    private boolean hasOnlyOwnBirths() {
      return shown != null
          && shown.hasOnlyBirths()
          && shown.bids().size() > 1
          && shown.owners().stream().map(Owner::writer).distinct().count() == 1;
    }

    @Override
    public CompletionStage<Void> admit(UUID writer) {
      return completedFuture(null);
    }

    /**
     * Where nobody seals, only births could see the mark, and they need none. So it takes no step,
     * and the second read of a claimed row is like a later first one.
     */
    @Override
    public CompletionStage<Void> contest(String persistenceId, long claimedEpoch) {
      if (claimsAlone && claimFrom < 0) {
        claimFrom = answers.size() - 1; // The last answer is the stream's row.
      }
      repeatsRow = sealing ? fault == Fault.CLAIM_READS_BEFORE_MARK : claimedEpoch > 0;
      last = repeatsRow ? last : last.replace(OWNER, OWNER + "+mark");
      return sealing && fault != Fault.CLAIM_WITHOUT_MARK
          ? done(write("contest e" + claimedEpoch, new Contest(claimedEpoch)))
          : completedFuture(null);
    }

    @Override
    public CompletionStage<Void> announce(String persistenceId, Bid birth) {
      String label = "announce " + shortened(birth);
      if (fault == Fault.BID_TRUSTS_QUERY && beginning && !birth.isBirth()) {
        row = Optional.of(StreamOwnership.afterBids(row.orElseThrow(), List.of(birth)));
        label += " unchecked";
      }
      beginning = false;
      if (fault == Fault.EVENTS_BEFORE_LOOK) {
        unannounced = birth;
        row = Optional.of(StreamOwnership.createdBy(birth.owner()));
        return completedFuture(null);
      }
      if (fault == Fault.OWN_BIRTHS_TAKEN_FOR_ONE) {
        row = Optional.of(StreamOwnership.createdBy(birth.owner()));
      } else if (fault == Fault.LOOK_BEFORE_BIRTH) {
        row = Optional.ofNullable(rowWith(List.of(birth)));
        label += " after a look at " + row;
      }
      return done(write(label, new Announce(birth)));
    }

    void beginRecovery() {
      recovering = true;
      claimFrom = 0;
    }

    /** No operation is under way any more. */
    void rest() {
      recovering = false;
      claimFrom = -1;
      deletedBefore = List.of();
    }

    /** A claim goes on and remembers no more than its first answers. */
    private void remember(int count) {
      if (claimFrom >= 0) {
        answers.subList(Math.min(claimFrom + count, answers.size()), answers.size()).clear();
      }
    }

    @Override
    public CompletionStage<RowUpdate> replaceRow(
        String persistenceId, StreamOwnership next, StreamOwnership previous) {
      takenEpoch = next.epoch();
      remember(0);
      answers.addAll(toAdopt);
      toAdopt.clear();
      if (previous.claimedEpoch() == 0) {
        return afterwards(
            previous.epoch(), update("create " + shortened(next), new Take(next, null)));
      }
      if (previous.owner().getMostSignificantBits() != writer && !log(previous.owner()).isEmpty()) {
        LogRow last = log(previous.owner()).lastEntry().getValue();
        long rows = last.entries().isEmpty() ? last.position() + 1 : last.position();
        previousOwners.merge(previous.owner(), rows, Math::max);
      }
      long expectedEpoch = previous.claimedEpoch();
      String label = "take " + shortened(next) + " if e" + expectedEpoch + checkOf(previous);
      return afterwards(expectedEpoch, update(label, new Take(next, previous)));
    }

    private CompletionStage<RowUpdate> afterwards(
        long expectedEpoch, CompletionStage<RowUpdate> taken) {
      Revoke late = revocationToCome;
      return late == null
          ? taken
          : taken.thenCompose(update ->
              update.wasApplied()
                  ? write("late revocation of e" + expectedEpoch, late).thenApply(any -> update)
                  : completedFuture(update));
    }

    @Override
    public CompletionStage<RowUpdate> recordChange(
        String persistenceId,
        long deletedTo,
        @Nullable String properties,
        long expectedEpoch,
        Optional<Truncation> truncation) {
      return update(
          "record deletion to "
              + deletedTo
              + " and "
              + properties
              + truncation.map(ModelStorage::shortened).orElse("")
              + " if e"
              + expectedEpoch,
          new RecordDeletion(deletedTo, properties, truncation, expectedEpoch));
    }

    @Override
    public CompletionStage<RowUpdate> recordCheck(
        String persistenceId, UUID transaction, long expectedEpoch) {
      return update(
          "record check by " + shortened(transaction) + " if e" + expectedEpoch,
          new RecordCheck(transaction, expectedEpoch));
    }

    @Override
    public CompletionStage<Decision> decide(UUID transaction, Decision wanted) {
      hasInventedCommit |= wanted == Decision.COMMIT && decision(transaction) != wanted;
      if (recovering && fault == Fault.CLAIM_DOES_NOT_DECIDE) {
        return completedFuture(Decision.COMMIT);
      } else if (recovering && fault == Fault.CLAIM_GUESSES_ABORT) {
        return completedFuture(decisions.getOrDefault(transaction, Decision.ABORT));
      }
      return request(
          "decide " + shortened(transaction) + " " + wanted,
          true,
          true,
          new Decide(transaction, wanted));
    }

    @Override
    public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
      return read(
          "decision about " + shortened(transaction),
          () -> Optional.ofNullable(decisions.get(transaction)));
    }

    @Override
    public CompletionStage<Tail> readTail(String persistenceId, long head, long deletedTo) {
      Tail early = earlyTail;
      if (early != null) {
        earlyTail = null;
        return completedFuture(early);
      }
      remember(answers.size() > claimFrom + 1 && answers.get(claimFrom + 1).equals(CLAIM) ? 2 : 1);
      return readEvents(
          TAIL,
          (pair, slices) -> {
            List<Row> history = history(pair);
            if (history.size() < head) {
              throw new Violation("the history ends at " + history + ", before head " + head);
            }
            Row last = null;
            long first = events.partitionAfter(head);
            for (long partition = events.lastPartition();
                partition >= first && last == null;
                partition--) {
              last = events.last(pair, partition, slices);
            }
            long headerless =
                damage && fault != Fault.HEADERLESS_ROWS_IGNORED ? events.headerlessTo(pair) : 0;
            if (last == null || last.sequenceNr() <= head) {
              return new Tail(0, 0, headerless, null, SizeBound.NONE);
            }
            return new Tail(
                last.batchFirst(),
                fault == Fault.EPOCH_READ_REPAIRS_ONE_ROW ? last.sequenceNr() : last.batchLast(),
                headerless,
                null,
                SizeBound.NONE);
          },
          tailPart());
    }

    @Override
    public CompletionStage<Optional<StoredBatch>> readWholeTail(
        String persistenceId, Tail tail, long deletedTo) {
      if (fault == Fault.COLD_ROW_READ_BESIDE_BATCH
          && answers.contains("read")
          && answers.stream().noneMatch(answer -> answer.startsWith("revoke"))) {
        row = Optional.ofNullable(ownership());
        answers.add(OWNER + "=" + row);
        repeatsRow = true;
      }
      if (fault == Fault.LATE_BATCH_TAKEN_FOR_DAMAGED && suspecting) {
        return completedFuture(Optional.empty());
      }
      if (fault == Fault.TAIL_TAKEN_FOR_WHOLE) {
        return completedFuture(lastBatch());
      }
      long first = Math.max(tail.batchFirstSequenceNr(), deletedTo + 1);
      if (fault == Fault.BATCH_READ_IN_TWO_PAGES) {
        return readBatch(tail, first, first).thenApply(rows -> whole(rows, 1));
      }
      if (pages && first < tail.sequenceNr()) {
        return readBatch(tail, first, first)
            .thenCompose(one ->
                readBatch(tail, first + 1, tail.sequenceNr())
                    .thenApply(other ->
                        java.util.stream.Stream.concat(one.stream(), other.stream()).toList()))
            .thenApply(rows -> whole(rows, tail.sequenceNr() - first + 1));
      }
      return readBatch(tail, first, tail.sequenceNr())
          .thenApply(rows -> whole(rows, tail.sequenceNr() - first + 1));
    }

    /** The check of a last batch only reads, so other bounds are spared its steps. */
    @Override
    public CompletionStage<Optional<StoredBatch>> readRemains(String persistenceId, Tail tail) {
      if (!damage || fault == Fault.DAMAGE_TAKEN_FOR_UNACKNOWLEDGED) {
        return completedFuture(Optional.empty());
      }
      long first = tail.batchFirstSequenceNr();
      Slice slice = new Slice(events.partitionAfter(first - 1), first, tail.sequenceNr());
      return read(
          REMAINS,
          () ->
              events.read(Pair.SINGLE, slice, false).stream()
                  .filter(one -> one.batchFirst() == first)
                  .findFirst()
                  .map(one -> stored(one, one.batchLast())));
    }

    private CompletionStage<List<Row>> readBatch(Tail tail, long first, long last) {
      Slice slice = new Slice(events.partitionAfter(tail.batchFirstSequenceNr() - 1), first, last);
      boolean wholeOnly = fault != Fault.TAIL_READ_IN_PART && fault != Fault.FILLER_TOLD_BY_ABSENCE;
      return readEvents(
          "batch " + first + " to " + last,
          (pair, slices) -> {
            slices.add(slice);
            return events.read(pair, slice, wholeOnly).stream()
                .filter(row -> row.batchFirst() == tail.batchFirstSequenceNr())
                .toList();
          },
          tailPart());
    }

    private Optional<StoredBatch> whole(List<Row> rows, long size) {
      boolean whole = rows.size() == size && rows.stream().map(Row::epoch).distinct().count() == 1;
      if (!whole) {
        return Optional.empty();
      }
      Row last = rows.get(rows.size() - 1);
      return Optional.of(
          fault == Fault.READER_TRUSTS_REPLACED_TAIL
              ? stored(last)
              : stored(last, last.batchLast()));
    }

    // The reads for a claim's proof happen together with the read of the tail, or with an earlier
    // one. Logs and settled batches only grow, so a later read is like a later read of the tail.
    // Where rows of logs are deleted, a claim reads separately whether that was so.

    private <T> CompletionStage<T> atOnce(String label, T result) {
      if (notesLogReads && !immediate) {
        answers.add(label + "=" + result);
      }
      return completedFuture(result);
    }

    @Override
    public CompletionStage<Optional<StoredBatch>> readBatch(
        String persistenceId, long lastSequenceNr) {
      return atOnce(
          "batch to " + lastSequenceNr,
          settled().stream()
              .filter(row -> row.sequenceNr() == lastSequenceNr)
              .findFirst()
              .map(ModelStorage::stored));
    }

    @Override
    public CompletionStage<List<LogRow>> readLog(UUID logger, long from) {
      return readLog(logger, from, Integer.MAX_VALUE);
    }

    @Override
    public CompletionStage<List<LogRow>> readLog(UUID logger, long from, int maxRows) {
      List<LogRow> all = log(logger, from);
      List<LogRow> rows = all.subList(0, Math.min(maxRows, all.size()));
      if (notesLogReads && !immediate) { // Without the rows' times, as storage is described.
        answers.add("log from " + from + rows.stream().map(ModelStorage::shortened).toList());
      }
      return completedFuture(rows);
    }

    /** Nothing follows this write, so a lost answer is like one that never comes. */
    @Override
    public CompletionStage<Void> insertSeal(UUID logger, Seal seal) {
      Seal stored =
          new Seal(
              fault == Fault.SEAL_WITHOUT_LOG_END ? LogRow.FIRST_POSITION : seal.logEnd(),
              fault == Fault.SEAL_WITHOUT_DEPENDENCIES ? Map.of() : seal.after(),
              fault == Fault.SEAL_WITHOUT_DOUBTS ? Set.of() : seal.doubts());
      return done(
          unnoted(
              LOG + shortened(logger) + shortened(stored),
              false,
              () -> seals.putIfAbsent(logger, stored) == null));
    }

    @Override
    public CompletionStage<Optional<Seal>> readSeal(UUID logger) {
      if (!sealing) {
        return completedFuture(Optional.empty());
      }
      CompletionStage<?> before =
          fault == Fault.TAIL_READ_BEFORE_SEAL
              ? readTail(World.STREAM, 0, 0).thenAccept(tail -> earlyTail = tail)
              : completedFuture(null);
      return before.thenCompose(done -> read("seal of " + shortened(logger), () -> sealOf(logger)));
    }

    private Optional<Seal> sealOf(UUID logger) {
      Seal seal =
          fault == Fault.CLOSED_TAKEN_FOR_SEALED && closedAt.containsKey(logger)
              ? new Seal(closedAt(logger), Map.of(), Set.of())
              : seals.get(logger);
      if (seal != null) {
        knownSeals.add(logger);
      }
      return Optional.ofNullable(seal);
    }

    /** What a planted bug remembers for the next row of the log. */
    String plantedLogState() {
      return fault == Fault.NO_DEPENDENCY_ON_PROVER ? previousOwners.toString() : "";
    }

    /** The state of a claim that its answers do not show. */
    String claimState() {
      return knownSeals.toString();
    }

    @Override
    public CompletionStage<Long> readLogEnd(UUID logger) {
      return atOnce(
          "log end",
          fault == Fault.NO_DEPENDENCY_ON_DELETED ? LogRow.FIRST_POSITION : logEnd(logger));
    }

    @Override
    public CompletionStage<LogBegin> readLogBegin(UUID logger) {
      if (!logDeletions || (fault == Fault.DELETED_TAKEN_FOR_MISSING && !deleting)) {
        return completedFuture(LogBegin.FIRST);
      }
      Effectful<LogBegin> begin = () -> new LogBegin(logBegin(logger), Instant.EPOCH);
      return deleting ? completedFuture(begin.takeEffect()) : read("begin of log", begin);
    }

    @Override
    public CompletionStage<Void> beginLogAt(UUID logger, long position) {
      return done(
          unnoted(
              LOG + shortened(logger) + " begins at " + position,
              false,
              () -> logBegins.merge(logger, position, Math::max) == position));
    }

    @Override
    public CompletionStage<Void> deleteLog(UUID logger, long to) {
      return done(
          unnoted(
              LOG + shortened(logger) + " deleted to " + to,
              false,
              () -> deleteLogRows(logger, to)));
    }

    @Override
    public CompletionStage<Void> recordUnlogged(LogEntry batch) {
      if (!logDeletions || fault == Fault.FAILURE_NOT_RECORDED) {
        return completedFuture(null);
      }
      var stored =
          unnoted(UNLOGGED + shortened(batch), false, () -> unlogged.add(shortened(batch)));
      return fault == Fault.RECORD_NOT_AWAITED ? completedFuture(null) : done(stored);
    }

    @Override
    public CompletionStage<Boolean> isUnlogged(LogEntry batch) {
      return read("unlogged " + shortened(batch), () -> unlogged.contains(shortened(batch)));
    }

    /** Takes no step of its own: a claim that misses the record behaves as without imports. */
    void recordAdoptions(UUID logger) {
      if (imports && logs.containsKey(logger)) {
        for (LogRow row : log(logger, logBegin(logger))) {
          row.adopted()
              .forEach(
                  batch -> adoptions.put(batch.epoch(), new AdoptionPlace(logger, row.position())));
        }
      }
    }

    @Override
    public CompletionStage<Optional<AdoptionPlace>> readAdoption(LogEntry batch) {
      return imports
          ? read("adoption " + shortened(batch), () -> adoptionOf(batch))
          : completedFuture(adoptionOf(batch));
    }

    private Optional<AdoptionPlace> adoptionOf(LogEntry batch) {
      AdoptionPlace place = adoptions.get(batch.epoch());
      if (place == null) {
        toAdopt.add("adopt " + shortened(batch));
      }
      return Optional.ofNullable(place);
    }

    // Readers of the model find every log; that a writer registers before its first row is shown in
    // WriterLogTest, and the list in WriterListSearchTest.

    @Override
    public CompletionStage<UUID> enter(UUID logger, long number, Instant now) {
      if (sweep || closing) {
        listed.add(logger);
      }
      return completedFuture(logger);
    }

    @Override
    public CompletionStage<Boolean> closeLog(UUID logger, long number, long end, Instant now) {
      closedAt.put(
          logger, fault == Fault.END_READ_BEFORE_SWEEP ? limits.getOrDefault(logger, end) : end);
      return completedFuture(true);
    }

    @Override
    public CompletionStage<Void> limitLog(UUID logger, long position) {
      limits.merge(logger, position, Math::min);
      return completedFuture(null);
    }

    @Override
    public CompletionStage<Long> readLogLimit(UUID logger) {
      boolean ignored =
          fault == (deleting ? Fault.DELETION_IGNORES_LIMIT : Fault.CLAIM_IGNORES_LIMIT);
      return !closing || ignored
          ? completedFuture(Long.MAX_VALUE)
          : atOnce("limit", limits.getOrDefault(logger, Long.MAX_VALUE));
    }

    @Override
    public CompletionStage<List<StoredBatch>> readLastBatches(
        Map<String, StreamOwnership> streams) {
      return read(
          "last batches", () -> settled().isEmpty() ? List.of() : lastBatch().stream().toList());
    }

    @Override
    public CompletionStage<Set<String>> withUnloggedBatches(Set<String> persistenceIds) {
      return read("any unlogged", () -> unlogged.isEmpty() ? Set.of() : persistenceIds);
    }

    @Override
    public CompletionStage<Boolean> retire(UUID logger, long number, long end, Instant now) {
      return completedFuture(true);
    }

    @Override
    public CompletionStage<List<RegisteredWriter>> readWriters(long from) {
      return completedFuture(List.of());
    }

    @Override
    public boolean logsEarly(long rows) {
      return earlyEntries && (rows == 1 || fault == Fault.SEVERAL_ROWS_LOGGED_EARLY);
    }

    @Override
    public CompletionStage<Void> insertLogRow(UUID logger, LogRow row) {
      LogRow logged =
          new LogRow(
              row.position(),
              row.entries(),
              row.settledTo(),
              fault == Fault.VOID_NOT_PUBLISHED ? Map.of() : row.voided(),
              dependencies(row),
              adopted(row.adopted()),
              deletableTo(row),
              row.loggedAt());
      LogEntry again =
          logged.adopted().stream()
              .filter(batch -> deletedBefore.contains(shortened(batch)))
              .findFirst()
              .orElse(null);
      String label =
          LOG + shortened(logger) + " " + shortened(logged) + (again == null ? "" : " needlessly");
      Log write = new Log(logger, logged, again);
      CompletionStage<Void> stored =
          done(unnoted(label, true, write)).thenRun(() -> loggingNanos += ROW_TIME.toNanos());
      if (fault == Fault.MARKER_NOT_AWAITED && write.isMarker()) {
        markerAnswer = stored.toCompletableFuture();
      } else if (fault == Fault.MARKER_NOT_AWAITED) {
        stored.thenRun(() -> markerAnswer.complete(null));
      }
      return row.adopted().isEmpty() || (closing && fault != Fault.ADOPTION_NOT_CONFIRMED)
          ? stored
          : withoutConfirmation(stored);
    }

    private CompletionStage<Void> withoutConfirmation(CompletionStage<Void> stored) {
      CompletableFuture<Void> answer = new CompletableFuture<>();
      stored.whenComplete((done, failure) -> {
        skipsConfirmation = true;
        Stages.complete(answer, null, failure);
        skipsConfirmation = false;
      });
      return answer;
    }

    private long deletableTo(LogRow row) {
      if (!logDeletions) {
        return 0;
      }
      return fault == Fault.ROWS_DELETED_TOO_EARLY ? row.position() : row.deletableTo();
    }

    private Map<UUID, Long> dependencies(LogRow row) {
      return switch (fault) {
        case NO_DEPENDENCIES -> Map.of();
        case NO_DEPENDENCY_ON_ADOPTER ->
            planted.computeIfAbsent(
                row.position(),
                position -> {
                  Map<UUID, Long> after = new HashMap<>(row.after());
                  adoptions
                      .values()
                      .forEach(place -> after.remove(place.writer(), place.position() + 1));
                  return after;
                });
        case NO_DEPENDENCY_ON_PROVER ->
            planted.computeIfAbsent(
                row.position(),
                position -> {
                  Map<UUID, Long> owners = Map.copyOf(previousOwners);
                  previousOwners.clear();
                  return owners;
                });
        default -> row.after();
      };
    }

    private List<LogEntry> adopted(List<LogEntry> batches) {
      return switch (fault) {
        case NO_ADOPTION -> List.of();
        case TAIL_ADOPTED_ALONE -> batches.subList(Math.max(0, batches.size() - 1), batches.size());
        default -> batches;
      };
    }

    /** Time passes for the log: at any moment for a marker, at once to try again. */
    CompletionStage<Void> pause(Duration time) {
      return time.equals(WriterLog.RETRY_DELAY) || YIELD_MILLIS.contains(time.toMillis())
          ? completedFuture(null)
          : done(
              unnoted(
                  earlyEntries && time.compareTo(ROW_TIME) > 0 ? GRACE : PAUSE, false, () -> true));
    }

    /** The grace of an early entry, if no insert of this writer is in flight. */
    @Nullable Request idleGrace() {
      Request grace = null;
      for (Request request : requests) {
        if (request.writer == writer && request.effect instanceof Insert) {
          return null;
        } else if (request.writer == writer && request.label.equals(GRACE)) {
          grace = request;
        }
      }
      return grace;
    }

    /** A request of the log, which itself says what was answered. */
    @SuppressWarnings("unchecked")
    private CompletionStage<Boolean> unnoted(
        String label, boolean write, Effectful<Boolean> effect) {
      if (immediate && closing) {
        return completedFuture(effect.takeEffect());
      }
      Request request = new Request(writer, label, write, false, effect);
      requests.add(request);
      return (CompletionStage<Boolean>) (CompletionStage<?>) request.future;
    }

    @Override
    public CompletionStage<Long> epochAfter(String persistenceId, long head) {
      remember(1);
      answers.add(CLAIM);
      return readEvents(
          "epoch after " + head,
          (pair, slices) -> {
            Slice slice = new Slice(events.partitionAfter(head), head + 1, head + 1);
            slices.add(slice);
            return events.read(pair, slice, false).stream().map(Row::epoch).findFirst().orElse(0L);
          },
          ModelEvents.Part.WHOLE);
    }

    @Override
    public CompletionStage<Void> insert(
        Batch<String> batch, long batchFirst, long epoch, UUID writerId, long logPosition) {
      if (fault == Fault.STALE_FENCE_READ) {
        staleInbox = inbox(writerId);
        answers.add("inbox " + staleInbox);
      }
      hasGotInsert = true;
      List<Row> inserted = new ArrayList<>();
      for (long filled = batchFirst; filled < batch.firstSequenceNr(); filled++) {
        inserted.add(
            row(filled, ModelEvents.FILLER, batch, batchFirst, epoch, writerId, logPosition));
      }
      for (String event : batch.rows()) {
        long sequenceNr = batchFirst + inserted.size();
        inserted.add(row(sequenceNr, event, batch, batchFirst, epoch, writerId, logPosition));
      }
      String log = logPosition == StoredBatch.UNLOGGED ? "" : ", log at " + logPosition;
      // Not formatted: that took a twentieth of the whole search.
      String label =
          "insert " + batch.rows() + " at " + batch.firstSequenceNr() + " in e" + epoch + log;
      Bid birth = unannounced;
      unannounced = null;
      return birth == null
          ? done(write(label, new Insert(inserted)))
          : insertWithBirth(label, new Insert(inserted), birth);
    }

    private CompletionStage<Void> insertWithBirth(String label, Insert insert, Bid birth) {
      return write(label + ", announced", new AnnounceWithEvents(new Announce(birth), insert))
          .thenCompose(stored -> readOwnership(World.STREAM))
          .thenAccept(found -> {
            if (!found.equals(Optional.of(StreamOwnership.createdBy(birth.owner())))) {
              throw new StorageException("not alone", Effect.UNKNOWN);
            }
          });
    }

    private static Row row(
        long sequenceNr,
        String event,
        Batch<String> batch,
        long batchFirst,
        long epoch,
        UUID writerId,
        long logPosition) {
      return new Row(
          sequenceNr,
          epoch,
          event,
          batchFirst,
          batch.lastSequenceNr(),
          writerId,
          logPosition,
          batch.transaction());
    }

    @Override
    public CompletionStage<Void> fill(
        String persistenceId, long first, long last, long epoch, UUID writerId, long logPosition) {
      Batch<String> batch = Batch.ofFillers(persistenceId, first, last);
      List<Row> fillers = new ArrayList<>();
      for (long filled = first; filled <= last; filled++) {
        fillers.add(row(filled, ModelEvents.FILLER, batch, first, epoch, writerId, logPosition));
      }
      String label = "fill " + first + " to " + last + " in e" + epoch + ", log at " + logPosition;
      return done(write(label, new Insert(fillers)));
    }

    @Override
    public CompletionStage<Void> revoke(UUID owner, Map<String, Long> streams) {
      return fault == Fault.REVOCATION_COPIED_FIRST
          ? copyRevocation(owner, streams).thenCompose(copied -> insertRevocation(owner, streams))
          : FenceStorage.super.revoke(owner, streams);
    }

    @Override
    public CompletionStage<Void> copyRevocation(UUID owner, Map<String, Long> streams) {
      Long epoch = streams.get(World.STREAM);
      if (!revocationCopies || epoch == null) {
        return completedFuture(null);
      }
      String label = "copy revocation of " + shortened(owner) + " e" + epoch;
      CopyRevocation copy = new CopyRevocation(new Owner(owner, epoch));
      if (fault == Fault.REVOCATION_COPY_NOT_AWAITED) {
        orphans.add(new Request(writer, label, true, false, copy));
        return completedFuture(null);
      }
      return done(write(label, copy));
    }

    @Override
    public CompletionStage<Void> insertRevocation(UUID owner, Map<String, Long> streams) {
      toAdopt.clear();
      earlyTail = null;
      deletedBefore = List.copyOf(deletedEntries);
      boolean oneself = owner.getMostSignificantBits() == writer;
      boolean left =
          switch (fault) {
            case NO_REVOCATION -> true;
            case NO_REVOCATION_OF_ONESELF -> oneself;
            case NO_REVOCATION_OF_BIRTHS -> ownership == null;
            case ONE_BIRTH_REVOKED -> ownership == null && last.startsWith("revoke");
            default -> false;
          };
      if (left) {
        return completedFuture(null);
      }
      // Without clean-ups, nobody can tell two revocations of the same content apart.
      long number = cleanUps ? ++revocations : streams.getOrDefault(World.STREAM, 0L);
      Revoke revoke =
          new Revoke(owner, new UUID(cleanUps ? writer : Long.MAX_VALUE, number), streams);
      if (fault == Fault.REVOCATION_AFTER_TAKING) {
        revocationToCome = revoke;
        return completedFuture(null);
      }
      String id = cleanUps ? " as " + shortened(revoke.revocation) : "";
      return done(write("revoke " + shortened(owner) + " " + streams + id, revoke));
    }

    @Override
    public CompletionStage<List<Revocation>> readRevocations(UUID writerId) {
      if (skipsConfirmation) {
        skipsConfirmation = false;
        return completedFuture(List.of());
      }
      boolean ofPart = fault == Fault.PREPARED_WITHOUT_FENCE && last.startsWith("insert [t");
      if (ofPart || fault == Fault.NO_FENCE_READ || (fault == Fault.MEMORY_TRUSTED && recovering)) {
        return completedFuture(List.of());
      }
      if (fault == Fault.STALE_FENCE_READ && writer < writers) {
        List<Revocation> stale = staleInbox;
        return read("fence read, begun before" + stale, () -> stale);
      }
      return read("fence read", () -> inbox(writerId));
    }

    /** There is one stream. */
    @Override
    public CompletionStage<List<Revocation>> readRevocations(UUID writerId, String persistenceId) {
      if (fault == Fault.COLD_READ_WITHOUT_REVOCATIONS) {
        return completedFuture(List.of());
      }
      return revocationCopies
          ? read("copies of revocations", () -> copiesOf(writerId))
          : readRevocations(writerId);
    }

    /** The complete rows of the first partition after a sequence number, whatever their state. */
    CompletionStage<List<Row>> scan(long after) {
      Slice slice = new Slice(0, after + 1, Long.MAX_VALUE);
      return readEvents(
          TAIL,
          (pair, slices) -> {
            slices.add(slice);
            return events.read(pair, slice, true);
          },
          ModelEvents.Part.WHOLE);
    }

    /** The events, for a reader. */
    CompletionStage<List<Row>> rows() {
      return readEvents(
          "rows",
          (pair, slices) -> {
            slices.addAll(events.everything());
            return history(pair);
          },
          ModelEvents.Part.WHOLE);
    }

    @Override
    public CompletionStage<Void> deleteRevocation(UUID writerId, UUID revocation) {
      return done(
          write("delete revocation " + shortened(revocation), new Forget(writerId, revocation)));
    }

    @Override
    public CompletionStage<Void> clearAfter(String persistenceId, long sequenceNr, long epoch) {
      boolean own = epoch == takenEpoch - 1;
      if (fault == (own ? Fault.NO_CLEARING : Fault.NO_REPEATED_CLEARING)) {
        return completedFuture(null);
      }
      Clearing clearing =
          new Clearing(events.partitionAfter(sequenceNr), sequenceNr, Long.MAX_VALUE, epoch);
      return done(write("clear after " + sequenceNr + " to e" + epoch, new Clear(clearing)));
    }

    @Override
    public CompletionStage<Long> firstUndeleted(String persistenceId, long deletedTo) {
      if (fault == Fault.DELETION_NOT_ENDED || fault == Fault.NO_DEPENDENCY_ON_DELETED) {
        return completedFuture(0L);
      }
      return readEvents(
          "undeleted to " + deletedTo,
          (pair, slices) -> {
            events
                .everything()
                .forEach(all -> slices.add(new Slice(all.partition(), 1, deletedTo)));
            return events.upTo(pair, deletedTo).stream()
                .map(Row::sequenceNr)
                .findFirst()
                .orElse(0L);
          },
          ModelEvents.Part.WHOLE);
    }

    @Override
    public CompletionStage<Void> deleteEvents(
        String persistenceId, long deletedTo, long toSequenceNr, long epoch) {
      Clearing clearing = new Clearing(Clearing.ANYWHERE, deletedTo, toSequenceNr, epoch);
      return done(
          write(
              "delete " + (deletedTo + 1) + " to " + toSequenceNr + " to e" + epoch,
              new Clear(clearing)));
    }
  }
}
