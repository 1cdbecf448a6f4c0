// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.fence.Author;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.journal.BatchRejectedException;
import io.holdfast.serialization.SerializationException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Turns one write request, of a persistent actor or of the event store, into batches for storage.
 * It puts the request's atomic writes into as few batches as the size limits allow, and records for
 * each write whether it is rejected. A write is never split between two batches.
 *
 * <p>Rejected events of an actor are replaced with empty rows, <em>fillers</em>, before the actor
 * gets its answer. Suppose that event 7 is rejected, and the actor saves a snapshot at 7. Without a
 * filler, a later event could get the number 7, and the snapshot would hide it.
 */
public final class WritePlan {
  private static final int ROW_OVERHEAD = 128;

  private final JournalSettings settings;
  private final List<Batch<EventRow>> batches = new ArrayList<>();
  private final List<Optional<Exception>> rejections = new ArrayList<>();
  private boolean anyRejected;

  private List<EventRow> openBatch = new ArrayList<>();
  private long openBytes;
  private long openLoggedBytes; // An upper bound for the open batch's entry in the writer log.

  /**
   * @param writes each returns its rows, or throws a {@link CompletionException} to be rejected
   * @param ofActor the same writes as a persistent actor has sent them, for the numbers of fillers;
   *     empty for an append of the event store, whose versions have no gaps
   */
  private WritePlan(
      JournalSettings settings, List<Supplier<List<EventRow>>> writes, List<AtomicWrite> ofActor) {
    this.settings = settings;
    writes.forEach(this::addOrReject);
    closeBatch();
    if (anyRejected && !ofActor.isEmpty()) {
      fillStart(ofActor.getFirst());
      fillEnd(ofActor);
    }
  }

  /** The plan for writes of a persistent actor that are all rejected for one reason. */
  public static WritePlan rejected(
      List<AtomicWrite> writes, Exception reason, JournalSettings settings) {
    return new WritePlan(settings, Collections.nCopies(writes.size(), failing(reason)), writes);
  }

  /**
   * The same writes, all rejected because the id belongs to the event store. No fillers are
   * written.
   */
  WritePlan refused(Exception reason) {
    return new WritePlan(
        settings, Collections.nCopies(rejections.size(), failing(reason)), List.of());
  }

  private static Supplier<List<EventRow>> failing(Exception reason) {
    return () -> {
      throw new CompletionException(reason);
    };
  }

  /** Whether each batch ends with an event of the event store. */
  boolean isOfEventStore() {
    for (Batch<EventRow> batch : batches) {
      if (batch.author() != Author.EVENT_STORE) {
        return false;
      }
    }
    return true;
  }

  /** The plan for one write, whose events need no serialization. */
  static WritePlan of(List<EventRow> write, JournalSettings settings) {
    return new WritePlan(settings, List.of(() -> write), List.of());
  }

  /**
   * Creates the plan. It is complete when all events are serialized. Events are serialized
   * concurrently and keep their order. An exception of a serializer rejects the event's write. The
   * stage never fails.
   */
  public static CompletableFuture<WritePlan> of(
      List<AtomicWrite> writes, EventMapper mapper, JournalSettings settings) {
    List<Supplier<List<EventRow>>> serialized = new ArrayList<>();
    List<CompletableFuture<EventRow>> pending = new ArrayList<>();
    for (AtomicWrite write : writes) {
      List<CompletableFuture<EventRow>> rows = new ArrayList<>(write.size());
      for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
        CompletableFuture<EventRow> row = mapper.toRow(event);
        rows.add(row);
        if (!row.isDone()) {
          pending.add(row);
        }
      }
      serialized.add(() -> rows.stream().map(CompletableFuture::join).toList());
    }
    return pending.isEmpty()
        ? CompletableFuture.completedFuture(new WritePlan(settings, serialized, writes))
        : Stages.all(pending)
            .handle((done, failure) -> new WritePlan(settings, serialized, writes));
  }

  /** The batches, in the order in which they must be written, one after the other. */
  List<Batch<EventRow>> batches() {
    return batches;
  }

  /** For each write, in order, the reason if it is rejected. An empty list if none is rejected. */
  public List<Optional<Exception>> rejections() {
    return anyRejected ? rejections : List.of();
  }

  /**
   * Fills a long gap before the first batch. An empty stream would skip it, as if events after the
   * actor's snapshot were deleted.
   */
  private void fillStart(AtomicWrite first) {
    long last = batches.isEmpty() ? 0 : batches.getFirst().firstSequenceNr() - 1;
    if (last - first.lowestSequenceNr() + 1 >= settings.maxBatchSize()) {
      batches.addFirst(Batch.ofFillers(first.persistenceId(), first.lowestSequenceNr(), last));
    }
  }

  /** Fills the numbers after the last batch. Other gaps are filled with the batch after them. */
  private void fillEnd(List<AtomicWrite> writes) {
    String persistenceId = writes.get(0).persistenceId();
    long first =
        batches.isEmpty()
            ? writes.get(0).lowestSequenceNr()
            : batches.get(batches.size() - 1).lastSequenceNr() + 1;
    long last = writes.get(writes.size() - 1).highestSequenceNr();
    if (first <= last && isValid(persistenceId)) {
      batches.add(Batch.ofFillers(persistenceId, first, last));
    }
  }

  /** An invalid id needs no fillers, because it cannot have a snapshot either. */
  private static boolean isValid(String persistenceId) {
    try {
      PersistenceIds.check(persistenceId);
      return true;
    } catch (IllegalArgumentException refused) {
      return false;
    }
  }

  private void addOrReject(Supplier<List<EventRow>> rows) {
    try {
      checkAndAdd(rows.get());
      rejections.add(Optional.empty());
    } catch (CompletionException | IllegalArgumentException | BatchRejectedException e) {
      anyRejected = true;
      rejections.add(Optional.of(rejection(Stages.unwrap(e))));
    }
  }

  /** The exception for an event that cannot be converted to a row. */
  static Exception rejection(Throwable cause) {
    return cause instanceof Exception exception
        ? exception
        : new SerializationException("an event could not be serialized: " + cause, cause);
  }

  /**
   * Adds a write to a batch. Throws if it alone exceeds a size limit of the table or the writer
   * log.
   */
  private void checkAndAdd(List<EventRow> rows) {
    EventRow first = rows.get(0);
    PersistenceIds.check(first.persistenceId());
    long idBytes = sizeInBytes(first.persistenceId());
    // The id counts only for actors. The event store limits its ids itself, and its largest
    // batch may fill the journal's limit even without the id.
    long bytes = first.content() instanceof ActorEvent ? idBytes : 0;
    long loggedBytes = idBytes;
    for (EventRow row : rows) {
      bytes += sizeInBytes(row);
      loggedBytes += sizeInBytes(row.type()) + Utf8Strings.sizeOf(row.tags());
    }
    if (loggedBytes > BatchSettings.MAX_LOGGED_BYTES) {
      // The quick sum counts repeated types and tags, but the log has each only once.
      loggedBytes = idBytes + Utf8Strings.sizeOf(types(rows)) + Utf8Strings.sizeOf(tags(rows));
    }
    requireWithinLimits(rows, bytes, loggedBytes);
    addToOpenOrNewBatch(rows, bytes, loggedBytes);
  }

  private void addToOpenOrNewBatch(List<EventRow> rows, long bytes, long loggedBytes) {
    long last = rows.get(rows.size() - 1).sequenceNr();
    // Counts sequence numbers, not rows: fillers will replace rejected events in between.
    if (!openBatch.isEmpty()
        && (last - openBatch.get(0).sequenceNr() >= settings.maxBatchSize()
            || openBytes + bytes > settings.maxBatchBytes()
            || openLoggedBytes + loggedBytes > BatchSettings.MAX_LOGGED_BYTES)) {
      closeBatch();
    }
    openBatch.addAll(rows);
    openBytes += bytes;
    openLoggedBytes += loggedBytes;
  }

  private void requireWithinLimits(List<EventRow> rows, long bytes, long loggedBytes) {
    String persistenceId = rows.get(0).persistenceId();
    long first = rows.get(0).sequenceNr();
    long last = rows.get(rows.size() - 1).sequenceNr();
    if (loggedBytes > BatchSettings.MAX_LOGGED_BYTES) {
      throw new BatchRejectedException(
          ("events %s to %s of '%s', written together, have %s bytes of persistence id, event types"
                  + " and tags, all different; a batch takes at most %s, because the log that the feed"
                  + " is read from has them too. Use fewer or shorter tags, or persist fewer events at"
                  + " once")
              .formatted(first, last, persistenceId, loggedBytes, BatchSettings.MAX_LOGGED_BYTES));
    }
    if (rows.size() > settings.maxBatchSize() || bytes > settings.maxBatchBytes()) {
      throw new BatchRejectedException(
          ("events %s to %s of '%s' are %s events of %s bytes, with their tags, manifests and ids,"
                  + " written together; a batch takes at most %s events (%s) and %s bytes (%s)."
                  + " Persist fewer or smaller events at once")
              .formatted(
                  first,
                  last,
                  persistenceId,
                  rows.size(),
                  bytes,
                  settings.maxBatchSize(),
                  settings.maxBatchSizePath(),
                  settings.maxBatchBytes(),
                  settings.maxBatchBytesPath()));
    }
  }

  private void closeBatch() {
    if (!openBatch.isEmpty()) {
      String id = openBatch.get(0).persistenceId();
      long first = openBatch.get(0).sequenceNr();
      long last = openBatch.get(openBatch.size() - 1).sequenceNr();
      Author author = openBatch.get(openBatch.size() - 1).author();
      batches.add(
          new Batch<>(id, first, last, openBatch, types(openBatch), tags(openBatch)).by(author));
      openBatch = new ArrayList<>();
      openBytes = 0;
      openLoggedBytes = 0;
    }
  }

  private static Set<String> types(List<EventRow> rows) {
    return distinct(rows, row -> Set.of(row.type()));
  }

  private static Set<String> tags(List<EventRow> rows) {
    return distinct(rows, EventRow::tags);
  }

  /** The union of the strings of all rows. Copies nothing if the first row has them all. */
  private static Set<String> distinct(List<EventRow> rows, Function<EventRow, Set<String>> texts) {
    Set<String> all = texts.apply(rows.get(0));
    for (EventRow row : rows.subList(1, rows.size())) {
      Set<String> more = texts.apply(row);
      if (!all.containsAll(more)) {
        all = new HashSet<>(all);
        all.addAll(more);
      }
    }
    return all;
  }

  /** The approximate size of the row in bytes, including its header. */
  static long sizeInBytes(EventRow row) {
    long size =
        sizeInBytes(row.writerUuid()) + sizeInBytes(row.manifest()) + sizeInBytes(row.metadata());
    return row.content() instanceof StreamEvent stream
        ? size + stream.data().sizeInBytes()
        : size
            + ROW_OVERHEAD
            + Utf8Strings.sizeOf(row.tags())
            + sizeInBytes(((ActorEvent) row.content()).event());
  }

  private static long sizeInBytes(@Nullable SerializedObject object) {
    return object == null ? 0 : object.bytes().size() + sizeInBytes(object.manifest());
  }

  private static long sizeInBytes(String text) {
    return text.isEmpty() ? 0 : Utf8Strings.sizeOf(List.of(text));
  }
}
