// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.embedded.CommitLogSync;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A bug that the applications of a run have, for the checker to find. */
@SuppressWarnings("ImmutableEnumChecker") // sets and lists that nobody can change
public enum PlantedBug {
  NONE,
  /** Two live writers of a stream do not hear of each other. */
  FENCING_OFF(
      EnumSet.of(FaultSort.STALE_OWNERS),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.CassandraStorage",
          "insertRevocation",
          PlantedCode.NothingDone.class)),
  /** Writers keep no log, from which the feed is read. */
  LOG_OFF("holdfast.journal.feed = off", FaultSort.USUAL),
  /** A killed Cassandra node loses what it acknowledged last. */
  LATE_COMMIT_LOG("", EnumSet.of(FaultSort.OUTAGES)),
  /** An append that expects any version is never recognized as a retry. */
  NO_ID_WINDOW(
      FaultSort.USUAL,
      new ChangedMethod(
          "io.holdfast.internal.entity.RecentIds", "versionOf", PlantedCode.NoVersion.class)),
  /** Reads ask one replica. */
  READS_AT_ONE(
      EnumSet.of(FaultSort.LONE_REPLICAS),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.table.TableStatement",
          "with",
          PlantedCode.ReadAtOne.class)),
  /** A claim does not clear what the previous owner has on the wire. */
  NO_CLEARING(
      EnumSet.of(FaultSort.MAJORITIES),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.CassandraStorage",
          "clearAfter",
          PlantedCode.NothingDone.class)),
  /**
   * A claim takes a stream's part of an append to several streams for committed, without a look at
   * the decision.
   */
  PARTS_KEPT(
      FaultSort.USUAL,
      new ChangedMethod(
          "io.holdfast.internal.fence.Claim", "unlessAborted", PlantedCode.ArgumentReturned.class)),
  /**
   * A claim reads, and so repairs, headers without content; a row without content is taken for one
   * that had none, whatever its checksum says.
   */
  TAIL_READ_IN_PART(
      EnumSet.of(FaultSort.MAJORITIES),
      new ChangedTexts(
          "io.holdfast.internal.cassandra.events.EventsTable",
          "payload, event_id, event_type, content_type, json, metadata(?=.*(writetime|LIMIT 1))"
              + "(?!.*partition_nr = 0)", // not the first rows, which a rebuild decodes
          "header, header, event_type, header, header, header"),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.events.EventRows",
          "missing",
          PlantedCode.NothingMissing.class),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.events.EventChecksums",
          "difference",
          PlantedCode.NoDifference.class)),
  /** Nothing but the last row that is there tells a claim where a batch ends. */
  EPOCH_READ_REPAIRS_ONE_ROW(
      EnumSet.of(FaultSort.FLAPPING_LINKS),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.events.BatchReads",
          "batchOf",
          PlantedCode.BatchEndsWithRow.class)),
  /** A claim takes a batch for whole after its first page; reads pass over what is missing. */
  BATCH_READ_IN_TWO_PAGES(
      EnumSet.of(FaultSort.FLAPPING_LINKS),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.events.BatchReads",
          "selectBatch",
          PlantedCode.FirstRowOnly.class),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.events.BatchRows", "isWhole", PlantedCode.Yes.class),
      new ChangedMethod(
          "io.holdfast.internal.cassandra.events.EventPages",
          "explain",
          PlantedCode.NothingDone.class));

  private static final String CLASSES = "planted-classes";

  private final String settings;
  private final Set<FaultSort> faults;
  private final List<ChangedClass> changes;

  PlantedBug() {
    this("", FaultSort.USUAL);
  }

  PlantedBug(String settings, Set<FaultSort> faults) {
    this.settings = settings;
    this.faults = Set.copyOf(faults);
    this.changes = List.of();
  }

  PlantedBug(Set<FaultSort> faults, ChangedClass... changes) {
    this.settings = "";
    this.faults = Set.copyOf(faults);
    this.changes = List.of(changes);
  }

  /** The faults that let it show soon. */
  public Set<FaultSort> faults() {
    return faults;
  }

  List<ChangedClass> changes() {
    return changes;
  }

  /** The settings of applications that have it, as HOCON. */
  String settings() {
    return settings;
  }

  /**
   * Writes the classes that applications with this bug have in place of Holdfast's.
   *
   * @param folder of the run
   * @throws IllegalStateException if Holdfast's class has not what is to be changed
   */
  void writeClasses(Path folder) throws IOException {
    for (ChangedClass change : changes) {
      change.write(folder.resolve(CLASSES));
    }
  }

  /** The class path of a run's applications: the written classes come before all others. */
  static String classPath(Path folder) {
    return folder.resolve(CLASSES) + File.pathSeparator + System.getProperty("java.class.path");
  }

  CommitLogSync commitLogSync() {
    return this == LATE_COMMIT_LOG ? CommitLogSync.PERIODIC : CommitLogSync.BATCH;
  }
}
