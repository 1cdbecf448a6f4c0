// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import java.util.Locale;

/**
 * The faults that a keyspace can have. Each has a level, a subject, and three strings for the
 * report: the unit of its numbers, its meaning, and its remedy.
 */
public enum FindingKind {
  MISSING_EVENTS(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "Acknowledged events have no rows, and were not deleted. Reads of the stream fail there, or"
          + " end too early.",
      Remedy.RESTORE_EVENTS + Remedy.IF_RESTORED),
  PARTIAL_BATCH(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "These events of a batch have no rows, and others of the same batch do. Reads of the stream"
          + " fail there.",
      Remedy.RESTORE_EVENTS + Remedy.IF_RESTORED),
  INCOMPLETE_EVENTS(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The row lacks columns that it was written with. Reads of the stream fail there.",
      Remedy.RESTORE_EVENTS),
  CHANGED_EVENTS(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The row is not as Holdfast wrote it. If it does not match its checksum, reads of the stream"
          + " fail there. A row without a checksum is read as it is.",
      "Compare the event with a backup, and restore it (docs/operations/recovery.md, Damaged streams)."),
  EPOCHS_OUT_OF_ORDER(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The event was written by an earlier owner of the stream than the event before it. A"
          + " take-over had deleted it, and it came back: from a backup, or from a replica that was"
          + " down for longer than gc_grace_seconds.",
      "Stop all nodes of Holdfast, and run `holdfast repair --stopped`. It deletes the event, unless"
          + " a later owner has gone on after it. Then compare the stream with a backup."),
  FOREIGN_EPOCH(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The row in 'streams' knows no owner that can have written this event there. One of the"
          + " tables was restored without the other, or changed by hand.",
      "Stop all nodes of Holdfast, and restore all tables of one backup." + Remedy.IF_RESTORED),
  MISPLACED_EVENTS(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The event is in a partition where it does not belong, or in two partitions.",
      "Read the stream. If the error has a DELETE statement, run it. Otherwise restore the"
          + " partition from a backup."),
  UNKNOWN_STREAM(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The stream has events, and no row in 'streams'. The next writer would take it for a new"
          + " stream, and overwrite its events.",
      "Stop what writes to the stream. "
          + Remedy.nodetoolOrElse("streams")
          + "restore its row in 'streams' from a backup."
          + Remedy.IF_RESTORED),
  MISSING_COMMIT(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "Other rows show that 'transactions' has lost the decision about these events. Reads may fail, and a takeover may"
          + " delete the transaction's events in some of its streams.",
      "Load 'transactions' from the backup. If it is lost, run `holdfast repair`, which stores the commits that it can prove."),
  LOST_TRANSACTIONS(
      Level.DAMAGE,
      Subject.TABLE,
      "",
      "The table lacks the commit that 'settings' names, so it was not restored whole. Nodes do not start.",
      "Load 'transactions' from the backup. If it is lost, run `holdfast repair --restored`."),
  UNLOGGED_BATCH(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The writer log does not have the batch, and the stream goes on after it. Readers of the feed"
          + " never get these events; readers of the stream do.",
      "Restore 'commit_log' from the backup that 'events' is from. Otherwise read the stream itself"
          + " where its events are needed."),
  MISSING_LOG_ROWS(
      Level.DAMAGE,
      Subject.WRITER,
      "row",
      "The writer log lacks rows. Readers of the feed fail there, or never get the"
          + " events that these rows name.",
      Remedy.nodetoolOrElse("commit_log")
          + "let readers begin later, with FeedOffset.since."
          + Remedy.IF_RESTORED),
  MISSING_WRITER(
      Level.DAMAGE,
      Subject.TABLE,
      "number",
      "The list of writers has a gap. Readers of the feed do not find the writers after it.",
      Remedy.nodetoolOrElse("writers")
          + "run `holdfast repair`, which knows the writer if no other one is missing; or start a"
          + " node, which takes the free number."),
  UNLISTED_WRITER(
      Level.DAMAGE,
      Subject.WRITER,
      "",
      "The writer has a log, and is not on the list of writers. Readers of the feed do not"
          + " find its events.",
      "A writer that is still running returns to the list within a minute. "
          + Remedy.nodetoolOrElse("writers")
          + "run `holdfast repair`, which knows its number if no other writer is missing; or restore"
          + " 'writers' from a backup."),
  SNAPSHOT_BEYOND_STREAM(
      Level.DAMAGE,
      Subject.STREAM,
      "snapshot",
      "The snapshot is of an event that the stream does not have. The actor would recover to a"
          + " state without history. Nothing is lost if the snapshot was imported, or was"
          + " saved after a rejected event that left no row.",
      Remedy.nodetoolOrElse("events")
          + "restore the events from a backup, or keep the snapshot: the actor continues after it."
          + " `holdfast repair --stopped --give-up-snapshots ID` deletes it, and its state is lost."),
  MISSING_CHUNKS(
      Level.DAMAGE,
      Subject.STREAM,
      "snapshot",
      "Parts of the snapshot are missing. The actor does not recover, unless snapshot-is-optional"
          + " is on.",
      Remedy.nodetoolOrElse("snapshot_chunks")
          + Remedy.DISCARD_SNAPSHOT
          + " Otherwise restore it from a backup."),
  CHANGED_SNAPSHOT(
      Level.DAMAGE,
      Subject.STREAM,
      "snapshot",
      "The snapshot does not match its checksum. An actor that loads it does not recover, unless"
          + " snapshot-is-optional is on.",
      "Restore it from a backup, or " + Remedy.DISCARD_SNAPSHOT),
  CHANGED_STATE(
      Level.DAMAGE,
      Subject.STREAM,
      "revision",
      "The durable state does not match its checksum. Its actor does not recover, and readers of"
          + " changes fail there.",
      "Restore its row in 'durable_states' from a backup, or store the next revision with"
          + " upsertObject."),
  MISSING_KEYS(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The event is encrypted for a subject that was not erased, and 'subject_keys' does not have"
          + " the subject's key. The event cannot be read.",
      Remedy.nodetoolOrElse("subject_keys")
          + "restore 'subject_keys' from the latest backup, without emptying it first"
          + " (docs/operations/keys.md, Keys in backups)."),
  OFFSET_BEYOND_LOG(
      Level.DAMAGE,
      Subject.SUBSCRIPTION,
      "instance",
      "The subscription has read further than the writer logs go, or in another keyspace, so it"
          + " would miss events. This is so after a restore of an older backup.",
      "Pause the subscription, empty what its handler fills, reset it to the beginning, and resume"
          + " it: holdfast subscriptions --help. For a SQL read model, also call its rebuild."),
  STALE_COPIES(
      Level.DAMAGE,
      Subject.STREAM,
      "event",
      "The stream has deleted events, but 'event_copies' still has these events, so the feed may deliver"
          + " deleted ones. The table was restored from a backup, or the stream was damaged when it was deleted.",
      "Run `holdfast repair`, which removes the copies."),
  UNDELETED_EVENTS(
      Level.LEFTOVER,
      Subject.STREAM,
      "event",
      "The events are deleted, and still take space: a deletion is in progress, or a node died before"
          + " it had deleted their rows. No reader gets them.",
      "Nothing. The next node that takes the stream over deletes them." + Remedy.OR_REPAIR_NOW),
  UNCLEARED_EVENTS(
      Level.LEFTOVER,
      Subject.STREAM,
      "event",
      "A node died while it took the stream over, before it had deleted these rows of the owner"
          + " before. They are not part of the stream, and no reader gets them.",
      "Nothing. The next node that takes the stream over deletes them." + Remedy.OR_REPAIR_NOW),
  UNADOPTED_BATCH(
      Level.LEFTOVER,
      Subject.STREAM,
      "event",
      "These last events of the stream are in no writer log. A node died before it had logged them,"
          + " and their append was not acknowledged; or a backup has the writer log from an earlier"
          + " moment than the events.",
      "Nothing. After a node's death, the next write to the stream or a sweep decides whether the"
          + " events are part of it, and then the feed has them."
          + Remedy.OR_REPAIR_NOW),
  IGNORED_SNAPSHOT(
      Level.LEFTOVER,
      Subject.STREAM,
      "",
      "The snapshot of a stream does not match its checksum: it was changed, or two nodes saved"
          + " different states at once. No reader gets it; the state is computed from the events.",
      "Nothing. If the next snapshot does not replace it, raise the schema version of the state."),
  SILENT_WRITER(
      Level.LEFTOVER,
      Subject.WRITER,
      "",
      "The writer gave no sign of life for more than three days, and its log was not ended. Readers"
          + " of the feed ask for news of it again and again.",
      "Start a node. It ends such logs within an hour or two." + Remedy.OR_REPAIR_NOW),
  ORPHANED_CHUNKS(
      Level.LEFTOVER,
      Subject.SNAPSHOT,
      "",
      "These are the parts of a large snapshot that does not exist: a node died while it saved or"
          + " deleted the snapshot. They take space.",
      "Run `holdfast repair`, which deletes them."),
  /** No verification can tell, so only {@code repair --restored} reports it. */
  DERIVED_ROWS(
      Level.LEFTOVER,
      Subject.TABLE,
      "",
      "The rows of this table are computed from events. After a restore, they may be ahead of the"
          + " events.",
      "Run `holdfast repair --restored`, which empties the table.");

  /** The severity. */
  public enum Level {
    /** Something that was acknowledged is lost, changed, or cannot be read. */
    DAMAGE,
    /** Something that a crash has left, and that does no harm. */
    LEFTOVER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The thing that has the fault. */
  enum Subject {
    STREAM("persistenceId"),
    WRITER("writer"),
    TABLE("table"),
    SNAPSHOT("snapshot"),
    SUBSCRIPTION("subscription");

    /** The name of the subject in JSON. */
    final String key;

    Subject(String key) {
      this.key = key;
    }
  }

  /** Phrases that several remedies share. */
  private static final class Remedy {
    static final String RESTORE_EVENTS =
        nodetoolOrElse("events")
            + "restore the partition from a backup (docs/operations/recovery.md, Damaged streams). If a stream's"
            + " last events are lost for good, run `holdfast repair --stopped --give-up-events ID`.";
    static final String DISCARD_SNAPSHOT =
        "stop all nodes of Holdfast, and run `holdfast repair --stopped`. It deletes the snapshot if"
            + " events can rebuild its state, or with `--give-up-snapshots ID`.";
    static final String OR_REPAIR_NOW = " `holdfast repair` does it at once.";
    static final String IF_RESTORED =
        " If the keyspace was restored from a backup that was made while nodes ran, run `holdfast"
            + " return-to-service`, or only `holdfast repair --restored`.";

    /** Ends in the middle of a sentence, which the caller completes with the next thing to try. */
    static String nodetoolOrElse(String table) {
      return "Run `nodetool repair --full KEYSPACE %s` on every node, and verify again. If that does not help, "
          .formatted(table);
    }
  }

  final Level level;
  final Subject subject;

  /** The unit of the numbers in a finding; empty if it has none. */
  final String unit;

  final String meaning;

  private final String remedy;

  FindingKind(Level level, Subject subject, String unit, String meaning, String remedy) {
    this.level = level;
    this.subject = subject;
    this.unit = unit;
    this.meaning = meaning;
    this.remedy = remedy;
  }

  /** Whether something that was acknowledged is lost, changed, or cannot be read. */
  public boolean isDamage() {
    return level == Level.DAMAGE;
  }

  String remedy(String keyspace) {
    return remedy.replace("KEYSPACE", keyspace);
  }

  /** The name in reports, such as {@code missing-events}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
