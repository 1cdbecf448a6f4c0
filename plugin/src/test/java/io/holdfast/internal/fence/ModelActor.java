// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.errors.StreamTakenException;
import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.writerlog.WriterLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One actor system: the stream's persistent actor there, over the writer that production runs. The
 * actor recovers, writes one batch at a time, and is stopped by whatever fails.
 */
final class ModelActor {
  private enum State {
    IDLE,
    RECOVERING,
    ACTIVE,
    WRITING,
    DELETING,
    CHECKED
  }

  private final int index;
  private final World world;
  private final Bounds bounds;
  private final Fault fault;
  private final List<String> answers = new ArrayList<>();
  private final ModelStorage.View view;

  private final ModelEnding ending;
  private Writer<String> writer;
  private int identities;
  private State state = State.IDLE;
  private int activations;
  private int writes;
  private int questions;
  private int cleanUps;
  private int deletions;
  private int rejections;
  private int successions;
  private int parts;
  private int checks;
  private int skips;
  private int coldReads;
  private @Nullable Writer<String> predecessor;
  private @Nullable ModelPage earlyPage;
  private boolean asking;
  private int eventsIssued;

  /** The events that the actor knows of its stream, while it is active. */
  private final List<String> history = new ArrayList<>();

  private long epoch;

  /** How much was acknowledged when the actor began to recover. */
  private long toRecover;

  /** The epoch whose cut-off claim this writer completes; 0 for none. */
  private long epochToEnd;

  ModelActor(int index, World world, Bounds bounds, Fault fault) {
    this.index = index;
    this.world = world;
    this.bounds = bounds;
    this.fault = fault;
    this.view =
        world.storage.new View(index, answers) {
          @Override
          public CompletionStage<RowUpdate> replaceRow(
              String persistenceId, StreamOwnership next, StreamOwnership previous) {
            if (epochToEnd > 0 && !previous.hasEpoch(epochToEnd) && !previous.names(next.owner())) {
              world.violate("a claim to end e" + epochToEnd + " takes " + previous);
            }
            return super.replaceRow(persistenceId, next, previous);
          }
        };
    this.activations = bounds.activationsOf(index);
    this.writes = bounds.writesOf(index);
    this.questions = bounds.questions();
    this.cleanUps = bounds.closing() ? 1 : bounds.cleanUps();
    this.deletions = bounds.deletions();
    this.rejections = bounds.rejections();
    this.successions = bounds.successions();
    this.parts = bounds.partsOf(index);
    this.checks = bounds.checksOf(index);
    this.skips = bounds.skips();
    this.coldReads = bounds.coldReadsOf(index);
    this.writer = newWriter();
    this.ending = new ModelEnding(writer, view, bounds.maySeal(index), fault);
  }

  private Writer<String> newWriter() {
    int batchSize = bounds.snapshots() ? 1 : 10;
    WriterSettings settings =
        new WriterSettings(
            2,
            bounds.openLogRows(),
            batchSize,
            bounds.remember() ? 10 : 0,
            bounds.trustsSeals(index),
            WriterLog.MIN_VOID_DELAY);
    return new Writer<>(
        new UUID(index, identities++),
        view,
        clocks(),
        settings,
        bounds.halfRows() ? WriterListener.NONE : ModelDamage.falseAlarms(world),
        predecessor);
  }

  private Clocks clocks() {
    Clocks shared = world.clock(index, this::skew, view::pause);
    return bounds.earlyEntries()
        ? new Clocks(shared.wall(), () -> shared.now().nanoTime() + view.loggingNanos, view::pause)
        : shared;
  }

  /** Of two births of one writer, the second may have the later epoch or the earlier one. */
  private Duration skew() {
    int starts = bounds.stoppedClocks() ? 1 : bounds.activationsOf(index) - activations;
    return Duration.ofNanos(1_000L * (index == 0 ? starts : -starts));
  }

  /** As the journal does it. */
  private Writer<String> writer() {
    if (writer.isExpired()) {
      writer = newWriter();
    }
    return writer;
  }

  void addChoices(List<Choice> choices) {
    if (bounds.awaitsSeal(index) && !world.storage.hasSeal()) {
      return;
    }
    if (bounds.prepares(index) && writes == 0) {
      if (state == State.ACTIVE && ending.mayBegin()) {
        choices.add(choice("ends", ending::begin));
      }
      return;
    }
    if (bounds.completesClaim(index)) {
      StreamOwnership row = world.storage.ownership();
      if (activations > 0 && row != null) {
        choices.add(choice("completes a cut-off claim", () -> completeClaim(row.epoch())));
      }
      return;
    }
    int choicesOfOthers = choices.size();
    if (state == State.IDLE && activations > 0 && coldReads > 0) {
      choices.add(choice("reads", this::readCold));
    }
    if (hasStarted() && ending.mayBegin() && !bounds.prepares(index)) {
      choices.add(choice("ends", ending::begin));
    }
    if (state == State.IDLE && activations > 0) {
      choices.add(choice("recovers", () -> recover(false)));
      if (bounds.earlyBirths() && !ending.isSealed() && knowsNothing()) {
        choices.add(choice("adds an early birth", () -> recover(true)));
      }
    }
    if (state == State.ACTIVE) {
      for (int size = 1; size <= (bounds.snapshots() ? 1 : bounds.pages() ? 3 : 2); size++) {
        int events = size;
        if (size <= writes && history.size() + size <= Bounds.MAX_SEQUENCE_NR) {
          choices.add(choice("writes " + size, () -> write(events)));
        }
      }
      for (int size = 1; size <= Math.min(2, parts); size++) {
        int events = size;
        if (history.size() + size <= Bounds.MAX_SEQUENCE_NR) {
          choices.add(choice("appends " + size + " in a transaction", () -> takePart(events)));
        }
      }
      if (checks > 0) {
        choices.add(choice("is checked", this::check));
      }
      if (skips > 0 && history.isEmpty()) {
        choices.add(choice("skips 1", this::skip));
      }
      if (rejections > 0 && writes > 0 && history.size() + 2 <= Bounds.MAX_SEQUENCE_NR) {
        choices.add(choice("writes 1 after a rejected one", this::writeAfterRejected));
      }
      if (bounds.snapshots() && writes > 0 && history.size() + 2 <= Bounds.MAX_SEQUENCE_NR) {
        choices.add(choice("saves a snapshot after a rejected event", this::reject));
        choices.add(choice("writes 1 after an imported snapshot", this::writeAfterImport));
      }
      for (int to = 1; deletions > 0 && to <= history.size(); to++) {
        int last = to;
        choices.add(choice("deletes to " + to, () -> delete(last)));
      }
      if (activations > 0) {
        choices.add(choice("passivates", this::stop));
      }
      if (questions > 0 && !asking) {
        choices.add(question("is asked", asked -> asked.confirm(World.STREAM)));
        choices.add(
            question("changes nothing", asked -> asked.change(World.STREAM, 0, Optional.empty())));
      }
    }
    // An operation keeps its writer. So unless operations overlap, a succession awaits the next.
    boolean mayBeginOperation = hasStarted() && choices.size() > choicesOfOthers;
    if (successions > 0 && (claimsAlone() ? mayBeginOperation : state != State.IDLE)) {
      choices.add(choice("goes on with another writer", this::succeed));
    }
    if (bounds.logDeletions() > 0 && hasFailed() && !world.storage.isRecording(index)) {
      choices.add(choice("records what has failed", this::recordFailure));
    }
    if (bounds.closing()) {
      if (cleanUps > 0 && state == State.WRITING && hasLostStream() && !readsInbox()) {
        choices.add(choice("reads its inbox and cleans up", this::cleanUpDuringBatch));
      }
    } else if (cleanUps > 0 && !writer.openRevocations().isEmpty()) {
      choices.add(choice("cleans up", this::cleanUp));
    }
  }

  private Choice choice(String label, Runnable action) {
    return new Choice(() -> "W" + index + " " + label, action);
  }

  private Choice question(String label, Function<Writer<String>, CompletionStage<?>> question) {
    return choice(label, () -> ask(label, question));
  }

  /** Whether batches have failed that the log has not recorded. */
  private boolean hasFailed() {
    String log = writer.log().toString();
    return log.indexOf("LogEntry", log.indexOf('#')) > 0;
  }

  /**
   * The record takes a step of its own only without a free reader, whose bounds are the largest.
   */
  private void recordFailure() {
    writer.log().maintain();
    if (bounds.freeFeedReader() && world.storage.isRecording(index)) {
      world.storage.answerLastRequest();
    }
  }

  /** A new writer takes the place of this one, whose requests under way go on. */
  private void succeed() {
    successions--;
    predecessor = writer;
    view.claimsAlone = claimsAlone();
    writer = newWriter();
  }

  private void recover(boolean isEarly) {
    activations--;
    state = State.RECOVERING;
    toRecover = world.answered();
    answers.add("recover");
    Writer<String> recovering = writer();
    if (!asking && claimsForget()) {
      view.beginRecovery();
    }
    begin(
        () -> isEarly ? addEarlyBirth(recovering) : recovering.recover(World.STREAM),
        (recovered, failure) -> {
          if (failure == null) {
            view.recordAdoptions(recovering.id());
            activate(recovering, recovered);
          } else {
            stop();
          }
        });
  }

  private void completeClaim(long revokedEpoch) {
    activations = 0;
    state = State.RECOVERING;
    epochToEnd = revokedEpoch;
    answers.add("end e" + revokedEpoch);
    if (claimsForget()) {
      view.beginRecovery();
    }
    begin(
        () ->
            fault == Fault.CUT_OFF_CLAIM_RECOVERS
                ? writer.recover(World.STREAM).thenAccept(recovered -> {})
                : writer.endEpoch(World.STREAM, revokedEpoch),
        (ended, failure) -> {
          StreamOwnership row = world.storage.ownership();
          if (failure == null && row != null && row.hasEpoch(revokedEpoch)) {
            world.violate("a claim to end e" + revokedEpoch + " gives way to nobody: " + row);
          }
          stop();
        });
  }

  /** Whether an attempt of a claim depends on nothing but its own answers. */
  private boolean claimsForget() {
    return !bounds.seals() && !bounds.resend() && bounds.weeks() == 0;
  }

  private boolean claimsAlone() {
    return claimsForget() && bounds.questions() == 0 && bounds.cleanUps() == 0 && !bounds.closing();
  }

  private boolean knowsNothing() {
    CachedStream stream = writer.cache().find(World.STREAM);
    return !asking && (stream == null || (stream.epoch() == 0 && !stream.isInDoubt()));
  }

  /**
   * Recovers as released builds do if an append expects a new stream: they add a birth without
   * reading the row first, and claim the stream if the birth loses. They never repeat the epoch of
   * an earlier birth, which {@link #skew} ensures here.
   */
  private CompletionStage<RecoveredStream> addEarlyBirth(Writer<String> former) {
    Bidding bidding = new Bidding(view, former.id(), clocks(), former.log());
    return former
        .cache()
        .inOrder(
            World.STREAM,
            stream -> {
              stream.putInDoubt();
              return bidding
                  .createIfNew(stream)
                  .thenApply(won -> stream.endWrite(won, StreamContent.EMPTY).recovered());
            })
        .exceptionallyCompose(failure -> {
          if (!(Stages.unwrap(failure) instanceof StreamTakenException)) {
            return failedFuture(failure);
          }
          view.repeatsRow = !ending.isSealed();
          return former.recover(World.STREAM);
        });
  }

  /** Uses up the activation if the read has to recover the stream. */
  private void readCold() {
    coldReads--;
    state = State.RECOVERING;
    toRecover = world.answered();
    answers.add("read");
    Writer<String> reading = writer();
    ModelPage page = new ModelPage(world, fault);
    earlyPage = page;
    begin(
        () -> reading.read(World.STREAM, page.preview()),
        (found, failure) -> {
          earlyPage = null;
          if (failure == null) {
            page.check(found.state());
          }
          stop();
          if (failure != null || found.isRecovered()) {
            activations--;
          }
          if (failure == null && found.isRecovered()) {
            activate(reading, found.state());
          } else if (failure == null) {
            world.show(found.state().highestSequenceNr(), toRecover);
          }
        });
  }

  private <T> void begin(
      Supplier<CompletionStage<T>> operation, BiConsumer<T, @Nullable Throwable> end) {
    view.beginning = true;
    CompletionStage<T> stage = operation.get();
    view.beginning = false;
    stage.whenComplete((result, failure) -> {
      try {
        end.accept(result, failure);
      } catch (RuntimeException e) {
        world.violate("the model itself fails: " + e);
      }
    });
  }

  private void activate(Writer<String> recovering, RecoveredStream recovered) {
    long highest = recovered.highestSequenceNr();
    List<ModelEvents.Row> rows = world.storage.history();
    for (List<ModelEvents.Row> shown : world.storage.histories()) {
      if (shown.size() < highest) {
        world.violate("recovered to " + highest + ", but the history is " + shown);
        return;
      }
    }
    if (highest < toRecover) {
      world.violate("recovered to " + highest + " after " + toRecover + " were acknowledged");
      return;
    }
    rows.subList(0, (int) highest).forEach(row -> history.add(row.event()));
    epoch = epochOf(recovering);
    state = State.ACTIVE;
    world.transactions.answer(highest);
    StreamOwnership row = world.storage.ownership();
    if (ownersHistory() != null && row != null && row.deletedTo() != recovered.deletedTo()) {
      world.violate(
          "the owner recovered a deletion to " + recovered.deletedTo() + ", but there is " + row);
    }
    if (ownersHistory() != null
        && row != null
        && !row.truncation().equals(recovered.truncation())) {
      world.violate("the owner recovered " + recovered.truncation() + ", but there is " + row);
    }
  }

  /** The epoch that the writer remembers, or has read last if it forgets. */
  private long epochOf(Writer<String> owner) {
    CachedStream stream = owner.cache().find(World.STREAM);
    if (stream != null) {
      return stream.epoch();
    }
    StreamOwnership row = world.storage.ownership();
    return row != null && row.isOwnedBy(owner.id()) ? row.epoch() : 0;
  }

  private void stop() {
    state = State.IDLE;
    history.clear();
    epoch = 0;
  }

  private void write(int size) {
    write(List.of(), size);
  }

  private void reject() {
    writes--;
    long rejected = history.size() + 1L;
    state = State.WRITING;
    answers.add("reject");
    Writer<String> writing = writer();
    List<Batch<String>> fillers = List.of(Batch.ofFillers(World.STREAM, rejected, rejected));
    if (fault == Fault.REJECTION_NOT_FILLED) {
      world.saveSnapshot(rejected);
    }
    begin(
        () -> writing.write(World.STREAM, completedFuture(fillers)),
        (filled, failure) -> {
          if (failure == null) {
            epoch = epochOf(writing);
            history.add(ModelEvents.FILLER);
            world.saveSnapshot(rejected);
            state = State.ACTIVE;
          } else {
            stop();
          }
        });
  }

  private void writeAfterImport() {
    world.requestDeletion(history.size() + 1L);
    CachedStream stream = writer.cache().find(World.STREAM);
    if (fault == Fault.SKIP_OVER_EVENTS && stream != null) {
      long highest = stream.highestSequenceNr();
      if (stream.isKnown()) {
        stream
            .foundOwned(
                stream.tenure(),
                new StreamContent(highest, highest, highest, null, Truncation.NONE))
            .purged();
      }
    }
    write(List.of(ModelEvents.FILLER), 1);
  }

  private void writeAfterRejected() {
    rejections--;
    write(List.of(ModelEvents.FILLER), 1);
  }

  /**
   * @param fillers what takes the places of the events before, that were rejected
   */
  private void write(List<String> fillers, int size) {
    writes -= size;
    List<String> events = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      events.add("w" + index + "." + ++eventsIssued);
    }
    long first = history.size() + fillers.size() + 1L;
    state = State.WRITING;
    answers.add("write " + events + " at " + first);
    world.issue(events);
    Writer<String> writing = writer();
    begin(
        () ->
            writing.write(
                World.STREAM,
                completedFuture(
                    List.of(
                        new Batch<>(
                            World.STREAM, first, first + size - 1, events, Set.of(), Set.of())))),
        (stored, failure) -> {
          if (failure == null) {
            epoch = epochOf(writing);
            world.acknowledge(first, events);
            history.addAll(fillers);
            history.addAll(events);
            state = State.ACTIVE;
          } else {
            if (effectOf(failure) == Effect.NONE) {
              world.refuse(events);
            }
            keepEpochIfPlanted(writing);
            stop();
          }
        });
  }

  private void takePart(int size) {
    parts -= size;
    List<String> events = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      events.add("t" + index + "." + ++eventsIssued);
    }
    UUID transaction = new UUID(index, eventsIssued);
    long version = history.size();
    state = State.WRITING;
    answers.add("take part with " + events);
    world.issue(events);
    Writer<String> writing = writer();
    begin(
        () ->
            writing.prepare(
                new Batch<>(
                    World.STREAM,
                    version + 1,
                    version + size,
                    events,
                    Set.of(),
                    Set.of(),
                    transaction),
                () -> world.transactions.prepared(transaction, version, events)),
        (committed, failure) -> {
          if (failure == null) {
            epoch = epochOf(writing);
            history.addAll(events);
            world.transactions.answer(history.size());
            state = State.ACTIVE;
          } else {
            if (effectOf(failure) == Effect.NONE) {
              world.refuse(events);
            }
            CachedStream stream = writing.cache().find(World.STREAM);
            boolean aborted = world.storage.decision(transaction) == Decision.ABORT;
            if (fault == Fault.EPOCH_KEPT_AFTER_ABORT && aborted && stream != null) {
              dropDoubt(stream);
            }
            stop();
          }
        });
  }

  private void check() {
    checks--;
    UUID transaction = new UUID(index, ++eventsIssued);
    long version = history.size();
    state = State.CHECKED;
    answers.add("be checked");
    Writer<String> checked = writer();
    begin(
        () ->
            checked.check(
                World.STREAM,
                version,
                transaction,
                () -> world.transactions.prepared(transaction, version, List.of())),
        (decided, failure) -> {
          if (failure == null) {
            epoch = epochOf(checked);
            state = State.ACTIVE;
          } else {
            stop();
          }
        });
  }

  private void delete(int to) {
    deletions--;
    state = State.DELETING;
    answers.add("delete to " + to);
    if (bounds.onlyKinds()) {
      changeKindOfCut(to);
      return;
    }
    world.requestDeletion(to);
    // Only a resend can make a refusal false. To see that, each change needs its own properties.
    String properties = World.properties(to) + (bounds.resend() ? "w" + index + deletions : "");
    begin(
        () -> writer().change(World.STREAM, to, Optional.of(properties)),
        (deleted, failure) -> {
          if (failure == null) {
            world.acknowledgeDeletion(to);
            epoch = bounds.resend() ? epochOf(writer) : epoch;
            state = State.ACTIVE;
          } else {
            if (bounds.resend() && effectOf(failure) == Effect.NONE) {
              world.refuse(List.of(properties));
            }
            skipDeletionIfPlanted();
            stop();
          }
        });
  }

  private void changeKindOfCut(int to) {
    var change = new Writer.Change(0, Optional.empty(), Optional.of(Truncation.NONE.withTo(to)));
    begin(
        () -> writer().change(World.STREAM, _ -> completedFuture(change)),
        (changed, failure) -> {
          if (failure == null) {
            state = State.ACTIVE;
          } else {
            stop();
          }
        });
  }

  private void skip() {
    skips--;
    state = State.DELETING;
    answers.add("skip 1");
    world.requestDeletion(1);
    begin(
        () -> writer().skipTo(World.STREAM, 1),
        (skipped, failure) -> {
          if (failure == null) {
            history.add(ModelStorage.DELETED);
            epoch = epochOf(writer);
            state = State.ACTIVE;
          } else {
            stop();
          }
        });
  }

  private static Effect effectOf(Throwable failure) {
    return ((StorageException) Stages.unwrap(failure)).effect();
  }

  private void skipDeletionIfPlanted() {
    CachedStream stream = writer.cache().find(World.STREAM);
    if (fault == Fault.REPEATED_DELETION_SKIPPED && stream != null) {
      stream.purged();
    }
  }

  private static void dropDoubt(CachedStream stream) {
    if (stream.isInDoubt()) {
      stream.endWrite(stream.tenure(), stream.content());
    }
  }

  private void keepEpochIfPlanted(Writer<String> writing) {
    CachedStream stream = writing.cache().find(World.STREAM);
    if (fault == Fault.EPOCH_KEPT_IN_DOUBT && stream != null) {
      dropDoubt(stream);
      stream.forget();
    }
  }

  private void ask(String label, Function<Writer<String>, CompletionStage<?>> question) {
    questions--;
    asking = true;
    int known = history.size();
    long acknowledged = world.answered();
    answers.add(label + " at " + known + " of " + acknowledged);
    begin(
        () -> question.apply(writer()),
        (confirmed, failure) -> {
          asking = false;
          if (failure == null && known < acknowledged) {
            world.violate(
                "W%s answers %s after %s were stored".formatted(index, known, acknowledged));
          }
        });
  }

  /** A further read would wait for this one, which no description of the state shows. */
  private boolean readsInbox() {
    return world.storage.requests().stream()
        .anyMatch(request -> request.writer == index && request.label.startsWith("fence"));
  }

  private boolean hasLostStream() {
    StreamOwnership row = world.storage.ownership();
    return row != null && row.isClaimed() && !row.isOwnedBy(writer.id());
  }

  /** Fence reads for other streams go on while a batch waits for its log row. */
  private void cleanUpDuringBatch() {
    CachedStream stream = writer.cache().find(World.STREAM);
    if (fault == Fault.REVOCATION_REMOVED_DURING_BATCH && stream != null) {
      stream.endBatch();
    }
    view.immediate = true;
    writer.fence().isOwned(new CachedStream("other"), 1, writer.fence().now());
    cleanUp();
    view.immediate = false;
  }

  private void cleanUp() {
    cleanUps--;
    answers.add("clean up");
    view.cleaning = true;
    begin(() -> writer().maintain(), (done, failure) -> {});
    view.cleaning = false;
  }

  /** Half a day passes; the writer reads its inbox as often as it should, and is answered. */
  void keepAlive() {
    view.immediate = true;
    writer.maintain();
    view.immediate = false;
  }

  /** The grace of an early entry has no effect once its insert is answered, so it ends at once. */
  void endIdleGrace() {
    ModelStorage.Request grace = view.idleGrace();
    if (grace != null) {
      String before = writer.log().toString();
      grace.succeed(ModelEvents.Pair.SINGLE);
      if (!writer.log().toString().equals(before)) {
        world.violate("the model itself fails: it has ended a pause that changes the log");
      }
    }
  }

  void restIfQuiet() {
    if ((state != State.IDLE && state != State.ACTIVE) || asking) {
      return;
    }
    for (ModelStorage.Request request : world.storage.requests()) {
      if (request.writer == index && request.isOfActor()) {
        return;
      }
    }
    answers.clear();
    view.rest();
  }

  /** Something that the search cannot see in the other fields has happened. */
  void note(String what) {
    answers.add(what);
  }

  /** The events that this actor knows, if it is the owner and they cannot be outdated. */
  @Nullable List<String> ownersHistory() {
    StreamOwnership row = world.storage.ownership();
    boolean owner =
        row != null && epoch != 0 && row.owners().contains(new Owner(writer.id(), epoch));
    boolean active = state != State.IDLE && state != State.RECOVERING;
    return owner && active ? history : null;
  }

  /** Whether the actor has started, once at least. */
  boolean hasStarted() {
    return activations < bounds.activationsOf(index);
  }

  /** The events that this actor has recovered or written, if it can go on from there. */
  @Nullable List<String> settledHistory() {
    return state == State.ACTIVE ? ownersHistory() : null;
  }

  boolean isWriting() {
    return state == State.WRITING;
  }

  void describe(StringBuilder text) {
    if (bounds.openLogRows() > 0) {
      String log = writer.log().toString();
      text.append("|L").append(log, 0, bounds.logDeletions() > 0 ? log.length() : log.indexOf('#'));
      text.append(view.plantedLogState());
    }
    ending.describe(text);
    if (state == State.IDLE && activations == 0 && !asking && bounds.cleanUps() == 0) {
      text.append("|gone");
      return;
    }
    text.append("|W").append(state).append(activations).append(writes).append(questions);
    text.append(cleanUps)
        .append(deletions)
        .append(rejections)
        .append(successions)
        .append(parts)
        .append(checks)
        .append(skips)
        .append(coldReads)
        .append(epochToEnd)
        .append(earlyPage)
        .append(asking)
        .append(eventsIssued)
        .append(history)
        .append(epoch);
    text.append(state == State.RECOVERING ? toRecover : 0);
    view.deletedBefore.forEach(text::append);
    if (bounds.seals()
        && (activations > 0 || state == State.RECOVERING || bounds.successions() > 0)) {
      text.append(view.claimState());
    }
    text.append(answers).append(identities).append(writer.isExpired());
    text.append(writer.isLogClosed() ? "closed" : "");
    Writer<String> former = predecessor;
    if (former != null) {
      text.append(successions).append(former.openRevocations());
      text.append(former.cache().find(World.STREAM));
    }
    CachedStream stream = writer.cache().find(World.STREAM);
    StreamOwnership won = stream == null ? null : stream.tenure().wonRow();
    text.append(writer.openRevocations()).append(stream);
    text.append(won == null ? "" : ModelStorage.checkOf(won));
  }
}
