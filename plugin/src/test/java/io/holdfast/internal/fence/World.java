// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.fence.ModelStorage.Request;
import io.holdfast.internal.search.Model;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Some actor systems, a reader and one stream. */
final class World implements Model {
  static final String STREAM = "s";
  private static final Instant START = Instant.ofEpochSecond(0, 10_000);
  private static final Pattern REPLICAS = Pattern.compile("( @| reaches | on )[ABC]+");

  final ModelStorage storage;
  private final Bounds bounds;
  private final Fault fault;
  final ModelTransactions transactions;
  private final List<ModelActor> actors = new ArrayList<>();
  private final @Nullable ModelReader reader;
  private final @Nullable ModelFeedReader feed;
  private final @Nullable ModelCloser closer;

  /** The acknowledged events, by sequence number less one. */
  private final List<@Nullable String> acknowledged = new ArrayList<>();

  /** The events that were said not to be stored. */
  private final Set<String> refused = new TreeSet<>();

  /** The sequence numbers of rejected events at which snapshots were saved. */
  private final Set<Long> snapshots = new TreeSet<>();

  /** The events that a read without a claim has shown. They need not be acknowledged. */
  private final List<String> shown = new ArrayList<>();

  private long requestedDeletion;
  private long acknowledgedDeletion;
  private int weeks;
  private int replacements;
  private int partReads;
  private int failures;
  private boolean mayHedge;
  private boolean mayResend;
  private boolean mayShowHalfARow;
  private boolean hasForgotten;

  /** The batches that were issued, as far as they have more than one event. */
  private final List<List<String>> batches = new ArrayList<>();

  private @Nullable String violation;
  private Duration passed = Duration.ZERO;

  World(Bounds bounds, Fault fault) {
    this.bounds = bounds;
    this.fault = fault;
    this.storage = new ModelStorage(bounds, fault);
    if (bounds.claimingWriter()) {
      long epoch = new Epochs(() -> START).next(0);
      storage.claimRow(new StreamOwnership(new UUID(0, 0), epoch, 0, 0, null));
    }
    this.transactions = new ModelTransactions(this, fault);
    for (int i = 0; i < bounds.writers(); i++) {
      actors.add(new ModelActor(i, this, bounds, fault));
    }
    this.reader = bounds.reader() ? new ModelReader(storage, this, bounds, fault) : null;
    this.feed = bounds.openLogRows() > 0 ? new ModelFeedReader(storage, this, bounds, fault) : null;
    this.closer = bounds.closing() ? new ModelCloser(this, bounds, fault) : null;
    this.weeks = bounds.weeks();
    this.replacements = bounds.replacements();
    this.partReads = bounds.partReads();
    this.failures = bounds.failures();
    this.mayHedge = bounds.hedge();
    this.mayResend = bounds.resend();
    this.mayShowHalfARow = bounds.halfRows();
    bounds.firstSteps().forEach(label -> take(choiceNamed(label)));
  }

  private Choice choiceNamed(String label) {
    return choices().stream()
        .filter(choice -> choice.label().get().equals(label))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("no step '" + label + "' in " + describe()));
  }

  /**
   * Where a week may pass, each writer's wall clock is an hour from the next one's.
   *
   * @param skew how far it is set besides
   */
  Clocks clock(
      int writer, Supplier<Duration> skew, Function<Duration, CompletionStage<Void>> pauses) {
    Duration offset = bounds.weeks() > 0 ? Duration.ofHours(writer) : Duration.ZERO;
    return new Clocks(
        () -> START.plus(passed).plus(offset).plus(skew.get()), () -> passed.toNanos(), pauses);
  }

  @Override
  public List<Choice> choices() {
    List<Choice> choices = new ArrayList<>();
    ModelEvents.Differences replicas = storage.replicas();
    Set<String> orphans = new HashSet<>();
    for (Request orphan : storage.orphans()) {
      for (int replica : orphan.reachable(replicas)) {
        choices.add(
            new Choice(
                () -> "late on " + "ABC".charAt(replica) + ": " + orphan.label,
                () -> orphan.reach(replica)));
      }
      if (orphan.reachable(replicas).isEmpty() && orphans.add(orphan.label)) {
        choices.add(
            new Choice(() -> "late: " + orphan.label, () -> storage.takeEffectLate(orphan)));
      }
    }
    for (Request request : storage.requests()) {
      addChoices(choices, request, replicas);
    }
    for (int i = 0; i < actors.size(); i++) {
      // Before they start, all are alike.
      if (i == 0 || (!awaitsEvents() && (bounds.weeks() > 0 || actors.get(i - 1).hasStarted()))) {
        actors.get(i).addChoices(choices);
      }
    }
    if (weeks > 0 && storage.ownership() != null) {
      for (int alive = 0; alive < 1 << actors.size(); alive++) {
        int mask = alive;
        choices.add(
            new Choice(
                () -> "a week passes, in touch: " + Integer.toBinaryString(mask),
                () -> passWeek(mask)));
      }
    }
    if (storage.hasDuplicate()) {
      choices.add(new Choice(() -> "the duplicate arrives", storage::deliverDuplicate));
    }
    transactions.addChoices(choices);
    if (closer != null) {
      closer.addChoices(choices);
    }
    addReplicasChoices(choices, replicas);
    if (mayShowHalfARow) {
      storage.singleRowsInFlight().forEach(row -> addHalves(choices, row));
    }
    addReadersChoices(choices);
    return choices;
  }

  private void addHalves(List<Choice> choices, ModelEvents.Row row) {
    for (ModelEvents.Part part : List.of(ModelEvents.Part.HEADER, ModelEvents.Part.CONTENT)) {
      choices.add(
          new Choice(
              () -> "the " + part + " of " + row.event() + " appears",
              () -> {
                mayShowHalfARow = false;
                storage.show(row, part);
              }));
    }
  }

  private boolean awaitsEvents() {
    return bounds.takeover() && !storage.hasGotInsert();
  }

  private void addReplicasChoices(List<Choice> choices, ModelEvents.Differences replicas) {
    if (replacements > 0 && storage.ownership() != null) {
      for (int replica = 0; replica < 3; replica++) {
        int replaced = replica;
        choices.add(
            new Choice(
                () -> "a replacement on " + "ABC".charAt(replaced),
                () -> {
                  replacements--;
                  storage.replace(replaced);
                }));
      }
    }
    if (bounds.amnesia() && !hasForgotten && acknowledged() > 0) {
      for (int replica : replicas.unlike(new TreeSet<>(List.of(0, 1, 2)))) {
        choices.add(
            new Choice(
                () -> "a power loss on " + "ABC".charAt(replica),
                () -> {
                  hasForgotten = true;
                  storage.forget(replica);
                }));
      }
    }
    if (partReads > 0 && storage.ownership() != null) {
      for (ModelEvents.Pair pair : replicas.unlikePairs()) {
        for (ModelEvents.Part part : List.of(ModelEvents.Part.HEADER, ModelEvents.Part.CONTENT)) {
          choices.add(
              new Choice(
                  () -> "somebody reads " + part + pair,
                  () -> {
                    partReads--;
                    storage.readPart(pair, part);
                  }));
        }
      }
    }
  }

  private void addReadersChoices(List<Choice> choices) {
    if (reader != null && reader.isIdle() && storage.ownership() != null) {
      choices.add(new Choice(() -> "R reads", reader::read));
    }
    if (feed != null) {
      feed.addChoices(choices);
    }
  }

  private void addChoices(List<Choice> choices, Request request, ModelEvents.Differences replicas) {
    String who =
        request.writer < bounds.writers()
            ? "W" + request.writer + " "
            : request.writer == bounds.writers() ? "R " : "N ";
    if (!request.isExpired()) {
      for (ModelEvents.Pair pair : request.pairs(replicas)) {
        choices.add(new Choice(() -> who + request.label + pair, () -> request.succeed(pair)));
      }
    }
    for (List<Bid> some : request.sightings()) {
      choices.add(
          new Choice(
              () -> who + request.label + " sees on the way " + some, () -> request.see(some)));
    }
    if (request.mayReachOne()) {
      for (int replica : request.reachable(replicas)) {
        choices.add(
            new Choice(
                () -> who + request.label + " reaches " + "ABC".charAt(replica),
                () -> request.reach(replica)));
      }
    }
    for (Request minority : storage.minorities(request)) {
      choices.add(
          new Choice(
              () -> who + request.label + ", and repairs the last row of " + minority.label,
              () -> {
                storage.repairLastRow(minority);
                request.succeed(ModelEvents.Pair.SINGLE);
              }));
    }
    if (request.mayBeAnsweredLater()) {
      choices.add(
          new Choice(() -> who + request.label + ": stored, answer later", () -> request.reach(0)));
    }
    if (mayHedge && request.mayBeHedged()) {
      choices.add(
          new Choice(
              () -> who + request.label + ", hedged",
              () -> {
                mayHedge = false;
                request.succeedBeforeItsDuplicate();
              }));
    }
    if (mayResend && request.mayBeResent()) {
      choices.add(
          new Choice(
              () -> who + request.label + ": sent again",
              () -> {
                mayResend = false;
                request.resend();
              }));
    }
    if (request.mayBeLost()) {
      addFailure(choices, () -> who + request.label + ": no answer", request::lose);
    }
    if (request.isBatchesRow() || request.label.startsWith("fence")) {
      addFailure(choices, () -> who + request.label + ": not sent", request::refuse);
    }
  }

  private void addFailure(List<Choice> choices, Supplier<String> label, Runnable failure) {
    if (failures != 0) {
      choices.add(
          new Choice(
              label,
              () -> {
                if (failures > 0) {
                  failures--;
                }
                failure.run();
              }));
    }
  }

  private void passWeek(int alive) {
    weeks--;
    for (int halfDay = 0; halfDay < 15; halfDay++) {
      if (fault != Fault.CLOCKS_STAND_STILL) {
        passed = passed.plusHours(12);
      }
      for (int i = 0; i < actors.size(); i++) {
        if ((alive & 1 << i) != 0) {
          actors.get(i).keepAlive();
        }
      }
    }
    storage.expire();
    actors.forEach(actor -> actor.note("week"));
  }

  @Override
  public void take(Choice choice) {
    choice.action().run();
    actors.forEach(ModelActor::endIdleGrace);
    actors.forEach(ModelActor::restIfQuiet);
    if (feed != null) {
      feed.readOn();
    }
    throwIfViolated();
  }

  private void throwIfViolated() {
    if (violation != null) {
      throw new Violation(violation);
    }
  }

  void issue(List<String> batch) {
    if (batch.size() > 1) {
      batches.add(batch);
    }
  }

  void acknowledge(long first, List<String> events) {
    for (int i = 0; i < events.size(); i++) {
      int at = (int) first - 1 + i;
      while (acknowledged.size() <= at) {
        acknowledged.add(null);
      }
      String before = acknowledged.get(at);
      if (before != null) {
        violate("two acknowledged events at " + (at + 1) + ": " + before + " and " + events.get(i));
      }
      acknowledged.set(at, events.get(i));
    }
  }

  void saveSnapshot(long rejected) {
    snapshots.add(rejected);
  }

  void refuse(List<String> events) {
    refused.addAll(events);
  }

  /** The properties that a deletion stores, so that properties are searched as well. */
  static String properties(long deletedTo) {
    return "p" + deletedTo;
  }

  void requestDeletion(long to) {
    requestedDeletion = Math.max(requestedDeletion, to);
  }

  void acknowledgeDeletion(long to) {
    acknowledgedDeletion = Math.max(acknowledgedDeletion, to);
  }

  /** The highest sequence number of an acknowledged event. */
  long acknowledged() {
    return acknowledged.size();
  }

  /** The lowest version that a linearizable answer may have from now on. */
  long answered() {
    return Math.max(acknowledged.size(), shown.size());
  }

  /** A read without a claim has ended. */
  void show(long version, long answeredBefore) {
    List<ModelEvents.Row> rows = storage.history();
    if (version < answeredBefore || version > rows.size()) {
      violate(
          "a read shows %s after %s, and the history is %s"
              .formatted(version, answeredBefore, rows));
    }
    rows.stream().limit(version).skip(shown.size()).forEach(row -> shown.add(row.event()));
  }

  /** Something that must not happen has happened, where an exception would be caught. */
  void violate(String what) {
    violation = violation == null ? what : violation;
  }

  @Override
  public void check() {
    if (hasForgotten) {
      checkSurvival();
      return;
    }
    checkDeletion();
    if (closer != null) {
      closer.check();
    }
    if (feed != null && bounds.sweep()) {
      new ModelSweep(storage, bounds, fault).check(feed.delivered());
    }
    for (List<ModelEvents.Row> history : storage.histories()) {
      check(history);
    }
    if (storage.hasInventedCommit) {
      throw new Violation("a claim commits a transaction that nobody else has committed");
    }
    if (bounds.lostDecisions()) {
      new ModelRestore(this, bounds, fault).check();
    }
    if (bounds.damage()) {
      new ModelDamage(this, bounds).check();
    }
    throwIfViolated();
  }

  /**
   * Some quorums lack an event that a replica has forgotten. A repair brings it back if one has it.
   */
  private void checkSurvival() {
    for (int i = 0; i < acknowledged.size(); i++) {
      int at = i;
      String event = acknowledged.get(i);
      if (event != null && storage.histories().stream().noneMatch(rows -> isAt(at, event, rows))) {
        throw new Violation("no repair can bring back the acknowledged event " + event);
      }
    }
  }

  private void checkDeletion() {
    StreamOwnership row = storage.ownership();
    if (row != null
        && (row.deletedTo() < acknowledgedDeletion
            || row.deletedTo() > requestedDeletion
            || (acknowledgedDeletion > 0 && row.properties() == null))) {
      throw new Violation(
          "deleted were events to " + acknowledgedDeletion + ", but there is " + row);
    }
    if (row != null && row.properties() != null && refused.contains(row.properties())) {
      throw new Violation("a change said not to be stored is in " + row);
    }
    List<ModelEvents.Row> left = storage.upTo(acknowledgedDeletion);
    // With that bug, it is what the feed delivers that counts.
    if (!left.isEmpty() && fault != Fault.NO_DEPENDENCY_ON_DELETED) {
      throw new Violation(
          "deleted were events to " + acknowledgedDeletion + ", but stored are " + left);
    }
  }

  private void check(List<ModelEvents.Row> history) {
    for (int i = 0; i < acknowledged.size(); i++) {
      String event = acknowledged.get(i);
      if (event != null && !isAt(i, event, history)) {
        throw new Violation("acknowledged event " + event + " is not in " + history);
      }
      if (event != null && snapshots.contains(i + 1L)) {
        throw new Violation("a snapshot hides the acknowledged event " + event);
      }
      if (event != null && bounds.snapshots() && !history.get(i).event().equals(event)) {
        throw new Violation("acknowledged event " + event + " was skipped: " + history);
      }
    }
    for (ModelEvents.Row stored : history) {
      if (refused.contains(stored.event())) {
        throw new Violation("an event said not to be stored is in " + history);
      }
    }
    for (ModelActor actor : actors) {
      List<String> known = actor.ownersHistory();
      if (known != null) {
        checkBatches(known);
        check(actor, known, history);
      }
    }
    checkBatches(shown);
    checkEmitted(shown, history);
    if (reader != null) {
      checkBatches(reader.emitted);
      checkEmitted(reader.emitted, history);
    }
    if (feed != null) {
      feed.check(history, transactions.answered(toBeDelivered()));
    }
  }

  /**
   * The acknowledged events, and all others that are part of the stream since its owner has
   * recovered them.
   */
  private List<@Nullable String> toBeDelivered() {
    List<@Nullable String> events = new ArrayList<>(acknowledged);
    for (ModelActor actor : actors) {
      List<String> known = actor.settledHistory();
      for (int i = 0; known != null && i < known.size(); i++) {
        if (i == events.size()) {
          events.add(known.get(i));
        } else if (events.get(i) == null) {
          events.set(i, known.get(i));
        }
      }
    }
    return events;
  }

  /** A batch is there whole or not at all, whoever reads. */
  private void checkBatches(List<String> known) {
    for (List<String> batch : batches) {
      boolean some = batch.stream().anyMatch(known::contains);
      if (some && !known.contains(ModelStorage.DELETED) && !known.containsAll(batch)) {
        throw new Violation("of the batch " + batch + " a part is in " + known);
      }
    }
  }

  private void check(ModelActor owner, List<String> known, List<ModelEvents.Row> history) {
    for (int i = 0; i < known.size(); i++) {
      if (!isAt(i, known.get(i), history)) {
        throw new Violation("the owner recovered " + known + ", but the history is " + history);
      }
    }
    if (acknowledged.size() > known.size() && !owner.isWriting()) {
      throw new Violation("the owner knows " + known + ", but acknowledged are " + acknowledged);
    }
  }

  /** Whether the event is where it was, or deleted. */
  static boolean isAt(int index, String event, List<ModelEvents.Row> history) {
    if (index >= history.size()) {
      return false;
    }
    String there = history.get(index).event();
    return there.equals(event) || there.equals(ModelStorage.DELETED);
  }

  private void checkEmitted(List<String> emitted, List<ModelEvents.Row> history) {
    for (int i = 0; i < emitted.size(); i++) {
      if (!isAt(i, emitted.get(i), history)) {
        throw new Violation("emitted were " + emitted + ", but the history is " + history);
      }
    }
  }

  @Override
  public String labelAmongTwins(Choice choice) {
    return REPLICAS.matcher(choice.label().get()).replaceAll("");
  }

  @Override
  public String describe() {
    StringBuilder state = new StringBuilder(2048);
    storage.describe(state);
    state.append(acknowledged).append(refused).append(weeks).append(replacements).append(partReads);
    state
        .append(requestedDeletion)
        .append(acknowledgedDeletion)
        .append(snapshots)
        .append(shown)
        .append(mayHedge ? "h" : "")
        .append(mayResend ? "r" : "")
        .append(mayShowHalfARow ? "half" : "");
    state.append(hasForgotten ? "forgotten" : "").append(failures).append(awaitsEvents());
    transactions.describe(state);
    if (closer != null) {
      closer.describe(state);
    }
    actors.forEach(actor -> actor.describe(state));
    if (reader != null) {
      reader.describe(state);
    }
    if (feed != null) {
      feed.describe(state);
    }
    return state.toString();
  }
}
