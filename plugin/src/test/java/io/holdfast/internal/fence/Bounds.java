// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import java.util.List;
import java.util.function.Consumer;

/** How much may happen in the model. Immutable. */
final class Bounds {
  /** The longest stream. */
  static final int MAX_SEQUENCE_NR = 3;

  private static final int UNLIMITED = -1;

  private final int writers;
  private final int activations;
  private final int writes;
  private final String description;
  private int questions;
  private int cleanUps;
  private int deletions;
  private boolean onlyKinds;
  private int weeks;
  private boolean reader;
  private boolean scanner;
  private int partitionSize = 100;
  private boolean forgetful;
  private int openLogRows;
  private boolean freeFeedReader;
  private boolean newcomer;
  private boolean slowNewcomer;
  private int logDeletions;
  private int skips;
  private boolean quietWriter;
  private int replicas = 1;
  private boolean hints;
  private int replacements;
  private int partReads;
  private int rejections;
  private boolean pages;
  private int successions;
  private boolean claimingWriter;
  private int parts;
  private int checks;
  private boolean earlyBirths;
  private boolean stoppedClocks;
  private boolean amnesia;
  private boolean sweep;
  private boolean closing;
  private boolean damage;
  private boolean lostDecisions;
  private boolean imports;
  private boolean earlyEntries;
  private boolean snapshots;
  private int failures = UNLIMITED;
  private boolean takeover;
  private boolean seals;
  private boolean restarts;
  private int rivalsFrom;
  private boolean fullClaimer;
  private boolean cutOffClaim;
  private int coldReads;
  private boolean hedge;
  private boolean resend;
  private boolean revocationCopies;
  private boolean halfRows;
  private List<String> firstSteps = List.of();

  private Bounds(int writers, int activations, int writes, String description) {
    this.writers = writers;
    this.activations = activations;
    this.writes = writes;
    this.description = description;
  }

  /**
   * @param writers writers, each with an actor for the one stream
   * @param activations how often each actor may start
   * @param writes how many events each actor may write, in batches of one or two
   */
  static Bounds of(int writers, int activations, int writes) {
    String description =
        "%s writers, %s activations, %s writes".formatted(writers, activations, writes);
    return new Bounds(writers, activations, writes, description);
  }

  private Bounds with(String what, Consumer<Bounds> change) {
    Bounds copy = new Bounds(writers, activations, writes, description + ", " + what);
    copy.questions = questions;
    copy.cleanUps = cleanUps;
    copy.deletions = deletions;
    copy.onlyKinds = onlyKinds;
    copy.weeks = weeks;
    copy.reader = reader;
    copy.scanner = scanner;
    copy.partitionSize = partitionSize;
    copy.forgetful = forgetful;
    copy.openLogRows = openLogRows;
    copy.freeFeedReader = freeFeedReader;
    copy.newcomer = newcomer;
    copy.slowNewcomer = slowNewcomer;
    copy.logDeletions = logDeletions;
    copy.skips = skips;
    copy.quietWriter = quietWriter;
    copy.replicas = replicas;
    copy.hints = hints;
    copy.replacements = replacements;
    copy.partReads = partReads;
    copy.rejections = rejections;
    copy.pages = pages;
    copy.successions = successions;
    copy.claimingWriter = claimingWriter;
    copy.parts = parts;
    copy.checks = checks;
    copy.earlyBirths = earlyBirths;
    copy.stoppedClocks = stoppedClocks;
    copy.snapshots = snapshots;
    copy.sweep = sweep;
    copy.closing = closing;
    copy.damage = damage;
    copy.lostDecisions = lostDecisions;
    copy.imports = imports;
    copy.earlyEntries = earlyEntries;
    copy.amnesia = amnesia;
    copy.failures = failures;
    copy.takeover = takeover;
    copy.seals = seals;
    copy.restarts = restarts;
    copy.rivalsFrom = rivalsFrom;
    copy.fullClaimer = fullClaimer;
    copy.cutOffClaim = cutOffClaim;
    copy.coldReads = coldReads;
    copy.hedge = hedge;
    copy.resend = resend;
    copy.revocationCopies = revocationCopies;
    copy.halfRows = halfRows;
    copy.firstSteps = firstSteps;
    change.accept(copy);
    return copy;
  }

  /** The search begins after these steps, which are named as in a trace. */
  Bounds after(String situation, String... steps) {
    return with("after " + situation, copy -> copy.firstSteps = List.of(steps));
  }

  /** Each actor may be asked linearizable questions. A change of nothing is one of them. */
  Bounds withQuestions(int count) {
    return with(count + " questions", copy -> copy.questions = count);
  }

  /** Each writer may clean its inbox up. */
  Bounds withCleanUps(int count) {
    return with(count + " clean-ups", copy -> copy.cleanUps = count);
  }

  /** A deletion changes only the kind of the last cut, as when no event is left to delete. */
  Bounds withOnlyKindsOfCuts() {
    return with("only kinds of cuts", copy -> copy.onlyKinds = true);
  }

  /** Each actor may delete events. */
  Bounds withDeletions(int count) {
    return with(count + " deletions", copy -> copy.deletions = count);
  }

  /** A week may pass in which some writers are cut off. */
  Bounds withWeek() {
    return with("a week", copy -> copy.weeks = 1);
  }

  /** Somebody reads without the actor. */
  Bounds withReader() {
    return with("a reader", copy -> copy.reader = true);
  }

  /** A reader that reads the events before it checks them. */
  Bounds withScanner() {
    return with("a scanner", copy -> copy.reader = copy.scanner = true);
  }

  Bounds withPartitionSize(int size) {
    return with("partitions of " + size, copy -> copy.partitionSize = size);
  }

  /** Writers do not remember idle streams. */
  Bounds forgetful() {
    return with("forgetful", copy -> copy.forgetful = true);
  }

  /**
   * Writers keep logs, and all of them are read.
   *
   * @param openRows the most rows of a log that are open
   */
  Bounds withFeed(int openRows) {
    return with("a feed of " + openRows + " open rows", copy -> copy.openLogRows = openRows);
  }

  /** A reader of the feed takes what it likes when it likes. */
  Bounds withFreeFeedReader() {
    return with("a free reader", copy -> copy.freeFeedReader = true);
  }

  /** A reader of the feed reads the stream first, at one moment, and then the logs. */
  Bounds withNewcomer() {
    return with("a newcomer", copy -> copy.newcomer = true);
  }

  /** The same, but it reads the stream as long as that may take. */
  Bounds withSlowNewcomer() {
    return with("a slow newcomer", copy -> copy.newcomer = copy.slowNewcomer = true);
  }

  /** Each actor may let a stream without events go on after a later number. */
  Bounds withSkips(int count) {
    return with(count + " skips", copy -> copy.skips = count);
  }

  /** Rows of the logs that the readers have passed are deleted. */
  Bounds withLogDeletions(int count) {
    return with(count + " deletions of log rows", copy -> copy.logDeletions = count);
  }

  /** The second writer starts once and writes nothing. */
  Bounds withQuietWriter() {
    return with("the second quiet", copy -> copy.quietWriter = true);
  }

  /** The events have three replicas, of which any two answer. */
  Bounds withReplicas() {
    return with("three replicas", copy -> copy.replicas = 3);
  }

  /** Writes to two replicas reach the third one later, or never. */
  Bounds withHints() {
    return with("hints", copy -> copy.hints = true);
  }

  /** A replica may be replaced by an empty one, once the other two are whole. */
  Bounds withReplacement() {
    return with("a replacement", copy -> copy.replacements = 1);
  }

  /** Somebody else reads a part of all rows, as an earlier build would, and so repairs that. */
  Bounds withPartReads(int count) {
    return with(count + " reads of a part", copy -> copy.partReads = count);
  }

  /** Each actor may write an event after one that is rejected. */
  Bounds withRejections(int count) {
    return with(count + " rejections", copy -> copy.rejections = count);
  }

  /** Batches have up to three events, and are read in two pages, each from replicas of its own. */
  Bounds withPages() {
    return with("two pages", copy -> copy.pages = true);
  }

  /** Each actor system may go on with another writer, that knows the one before. */
  Bounds withSuccessions(int count) {
    return with(count + " successions", copy -> copy.successions = count);
  }

  /** At the beginning, the stream is empty, and the first writer has claimed it. */
  Bounds withClaimingWriter() {
    return with("a claiming writer", copy -> copy.claimingWriter = true);
  }

  /**
   * Each actor may append to its stream in transactions.
   *
   * @param events how many events, in parts of one or two
   */
  Bounds withParts(int events) {
    return with(events + " events in transactions", copy -> copy.parts = events);
  }

  /** Each actor's stream may be checked by transactions that do not append to it. */
  Bounds withChecks(int count) {
    return with(count + " checks", copy -> copy.checks = count);
  }

  /** Each writer may add a birth without reading the row first, as released builds do. */
  Bounds withEarlyBirths() {
    return with("early births", copy -> copy.earlyBirths = true);
  }

  /** The clocks show the same time at each activation. */
  Bounds withStoppedClocks() {
    return with("stopped clocks", copy -> copy.stoppedClocks = true);
  }

  /**
   * Each actor may save a snapshot after a rejected event, or go on after an imported one. Batches
   * have one event, so that no gap fits into them; nobody may delete.
   */
  Bounds withSnapshots() {
    return with("snapshots", copy -> copy.snapshots = true);
  }

  boolean snapshots() {
    return snapshots;
  }

  /** All writers may die, and leave their last batches to a sweep. Needs a feed. */
  Bounds withSweep() {
    return with("a sweep", copy -> copy.sweep = true);
  }

  /** Some node may close the log of one writer, whatever that writer does. Needs a feed. */
  Bounds withClosing() {
    return with("a closing", copy -> copy.closing = true);
  }

  boolean closing() {
    return closing;
  }

  boolean sweep() {
    return sweep;
  }

  /** An acknowledged last batch may lose cells or rows. Needs a feed, and one replica. */
  Bounds withDamage() {
    return with("damage", copy -> copy.damage = true);
  }

  /** Batches of one event are logged beside their rows. Needs a feed. */
  Bounds withEarlyEntries() {
    return with("early entries", copy -> copy.earlyEntries = true);
  }

  boolean earlyEntries() {
    return earlyEntries;
  }

  /** At most so many requests fail. Writers still pause or die at any step. */
  Bounds withFailures(int count) {
    return with(count + " failures", copy -> copy.failures = count);
  }

  /** Negative for no limit. */
  int failures() {
    return failures;
  }

  /** The other writers start only when the first one has created the stream and sent events. */
  Bounds withTakeover() {
    return with("a takeover", copy -> copy.takeover = true);
  }

  boolean takeover() {
    return takeover;
  }

  /** Each writer but the last may end and seal itself at any time. Its actor does not notice. */
  Bounds withSeals() {
    return with("seals", copy -> copy.seals = true);
  }

  /** The same, but the last writer starts only when the one before has stored its seal. */
  Bounds withRestart() {
    return with("a restart", copy -> copy.seals = copy.restarts = true);
  }

  boolean seals() {
    return seals;
  }

  /** So many of the first writers may end. All others start when the first has stored its seal. */
  Bounds withRivals(int ending) {
    return with(
        "rivals after " + ending + " seals",
        copy -> {
          copy.seals = true;
          copy.rivalsFrom = ending;
        });
  }

  /** The last writer makes only full claims, as if it had missed each seal. */
  Bounds withFullClaimer() {
    return with("a full claimer", copy -> copy.fullClaimer = true);
  }

  /** The last writer only completes a claim that seems to be cut off. */
  Bounds withCutOffClaim() {
    return with("a cut-off claim", copy -> copy.cutOffClaim = true);
  }

  boolean completesClaim(int writer) {
    return cutOffClaim && writer == writers - 1;
  }

  /** The last actor may read the stream without recovering it. */
  Bounds withColdReads(int count) {
    return with(count + " cold reads", copy -> copy.coldReads = count);
  }

  /** One plain write may arrive a second time, at any later step. Needs one replica. */
  Bounds withHedge() {
    return with("a hedge", copy -> copy.hedge = true);
  }

  boolean hedge() {
    return hedge;
  }

  /** One conditional write may be sent again. Its first attempt arrives at any step, or never. */
  Bounds withResend() {
    return with("a resend", copy -> copy.resend = true);
  }

  boolean resend() {
    return resend;
  }

  /**
   * A revocation takes two writes, as in production: to the writer's inbox, and to the copy that
   * readers ask. Otherwise the inbox serves as both, which saves states.
   */
  Bounds withRevocationCopies() {
    return with("copies of revocations", copy -> copy.revocationCopies = true);
  }

  boolean revocationCopies() {
    return revocationCopies;
  }

  /**
   * The header or the content of one event in flight may become readable alone, as after another
   * program's read. Claims and readers may then report damage. Needs a feed, and one replica.
   */
  Bounds withHalfARow() {
    return with("half a row", copy -> copy.halfRows = true);
  }

  boolean halfRows() {
    return halfRows;
  }

  int coldReadsOf(int writer) {
    return writer == writers - 1 ? coldReads : 0;
  }

  boolean trustsSeals(int writer) {
    return !fullClaimer || writer < writers - 1;
  }

  /** With a restart, only the writer before the last one ends. */
  boolean maySeal(int writer) {
    return rivalsFrom > 0
        ? writer < rivalsFrom
        : seals && (restarts ? writer == writers - 2 : writer < writers - 1);
  }

  boolean awaitsSeal(int writer) {
    return rivalsFrom > 0 ? writer > 0 : restarts && writer == writers - 1;
  }

  /** Whether a writer only prepares the stream for rivals: it writes all its events, and ends. */
  boolean prepares(int writer) {
    return rivalsFrom > 0 && writer == 0;
  }

  /** Writers record their adoptions after a recovery, as imports do. */
  Bounds withImports() {
    return with("imports", copy -> copy.imports = true);
  }

  boolean imports() {
    return imports;
  }

  /** Any state may be restored without the decisions of transactions. Needs one replica. */
  Bounds withLostDecisions() {
    return with("lost decisions", copy -> copy.lostDecisions = true);
  }

  boolean lostDecisions() {
    return lostDecisions;
  }

  boolean damage() {
    return damage;
  }

  /** One of three replicas may forget events that it has acknowledged. */
  Bounds withAmnesia() {
    return with("a replica that forgets", copy -> copy.amnesia = true);
  }

  boolean amnesia() {
    return amnesia;
  }

  boolean earlyBirths() {
    return earlyBirths;
  }

  boolean stoppedClocks() {
    return stoppedClocks;
  }

  int partsOf(int writer) {
    return quietWriter && writer == 1 ? 0 : parts;
  }

  int checksOf(int writer) {
    return quietWriter && writer == 1 ? 0 : checks;
  }

  boolean claimingWriter() {
    return claimingWriter;
  }

  int successions() {
    return successions;
  }

  boolean pages() {
    return pages;
  }

  int replicas() {
    return replicas;
  }

  boolean hints() {
    return hints;
  }

  int replacements() {
    return replacements;
  }

  int partReads() {
    return partReads;
  }

  int rejections() {
    return rejections;
  }

  int writers() {
    return writers;
  }

  int activationsOf(int writer) {
    return quietWriter && writer == 1 ? 1 : activations;
  }

  int writesOf(int writer) {
    return quietWriter && writer == 1 ? 0 : writes;
  }

  int questions() {
    return questions;
  }

  int cleanUps() {
    return cleanUps;
  }

  boolean onlyKinds() {
    return onlyKinds;
  }

  int deletions() {
    return deletions;
  }

  int weeks() {
    return weeks;
  }

  boolean scanner() {
    return scanner;
  }

  boolean reader() {
    return reader;
  }

  int partitionSize() {
    return partitionSize;
  }

  boolean remember() {
    return !forgetful;
  }

  int openLogRows() {
    return openLogRows;
  }

  boolean freeFeedReader() {
    return freeFeedReader;
  }

  boolean newcomer() {
    return newcomer;
  }

  boolean slowNewcomer() {
    return slowNewcomer;
  }

  int skips() {
    return skips;
  }

  List<String> firstSteps() {
    return firstSteps;
  }

  int logDeletions() {
    return logDeletions;
  }

  @Override
  public String toString() {
    return description;
  }
}
