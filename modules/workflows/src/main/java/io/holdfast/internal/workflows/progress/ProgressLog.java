// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.PositionLog.Position;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.Appends;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.common.Reads;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The stream {@code NAME.progress|log}. It has the {@linkplain Offer offers} of each batch, stored
 * before its steps, and the positions of the manager's subscription. A backup has a prefix of a
 * stream, so <b>a backup with a position also has the offers of all steps before it.</b>
 * Thread-safe.
 *
 * <p>The records have the empty payload {@code ProcessInputIgnored}, and their metadata tells them
 * apart. Release 37a8bd50 stored most of them with the payload <code>{}</code> and a type of their
 * own, which readers ignore.
 *
 * <ul>
 *   <li>{@code holdfast:InputsOffered} has {@code offers}: for each event, its stream, version and
 *       input id, its process, and a version of the process that its step follows.
 *   <li>{@code holdfast:InputsParked} has {@code unhandled}: streams, each with its first and last
 *       parked version; and {@code position}: the id of the position that follows.
 *   <li>{@code holdfast:PositionReached} has {@code position}: its id; {@code slices}; {@code
 *       bookmark}: an offset, {@code #}, and the id of the offset's last writer; {@code start}: the
 *       first version of {@code NAME.start|marks}; and {@code passedMillis}: the time of the last
 *       handled event.
 * </ul>
 */
public final class ProgressLog {
  static final String SUFFIX = ".progress|log";

  /** The parts of a backup must be less than this far apart. */
  private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

  /**
   * With the rest of its row, a record then has less than 1,000 bytes. So a partition of the
   * default 100,000 events stays below 100 MB.
   */
  private static final int ROW_BYTES_PER_RECORD = 600;

  private static final int PAGE = 500;

  private static final String OFFERS = "offers";
  private static final String UNHANDLED = "unhandled";
  private static final String POSITION = "position";
  private static final String SLICES = "slices";
  private static final String BOOKMARK = "bookmark";
  private static final String START = "start";
  private static final String PASSED = "passedMillis";

  /**
   * A stored position.
   *
   * @param id is also in the records of its unhandled events, which precede it
   * @param start the first version of the {@link FormerMarks} at that time
   * @param passedMillis when the last event before it was recorded; 0 if that is unknown
   */
  record Saved(
      String id,
      SliceRange slices,
      String bookmark,
      long start,
      long passedMillis,
      long savedMillis) {
    /** Offsets begin with the id of their store, which a return to service replaces. */
    boolean hasStoreIdOf(FeedOffset offset) {
      return storeIdIn(bookmark).equals(storeIdIn(offset.toString()));
    }

    private static String storeIdIn(String offset) {
      return offset.substring(0, offset.indexOf(':') + 1);
    }
  }

  private final EventStore store;
  private final String streamId;

  public ProgressLog(String name, EventStore store) {
    this.store = store;
    this.streamId = name + SUFFIX;
  }

  String streamId() {
    return streamId;
  }

  public CompletionStage<Void> add(List<Offer> offers) {
    List<List<?>> rows =
        offers.stream()
            .<List<?>>map(it ->
                List.of(
                    it.streamId(), it.version(), it.inputId(), it.processId(), it.afterVersion()))
            .toList();
    return append(records(rows, some -> Map.of(OFFERS, some)));
  }

  /** Completes with the time of the record. */
  public CompletionStage<Long> add(Position position, long start, long passedMillis) {
    String id = UUID.randomUUID().toString();
    List<List<?>> rows =
        position.unhandled().stream()
            .<List<?>>map(it -> List.of(it.streamId(), it.fromVersion(), it.toVersion()))
            .toList();
    Map<String, Object> entries =
        new HashMap<>(Map.of(POSITION, id, BOOKMARK, position.bookmark(), START, start));
    entries.put(SLICES, List.of(position.slices().min(), position.slices().max()));
    entries.put(PASSED, passedMillis);
    return append(records(rows, some -> Map.of(POSITION, id, UNHANDLED, some)))
        .thenCompose(
            done -> store.appendBatch(AppendBatchInput.of(streamId, List.of(Memos.of(entries)))))
        .thenApply(stored -> stored.events().get(0).timestamp());
  }

  private CompletionStage<Void> append(List<NewEvent<?>> records) {
    return Appends.inBatches(store, streamId, records, () -> {});
  }

  private static List<NewEvent<?>> records(
      List<List<?>> rows, Function<List<List<?>>, Map<String, ?>> entries) {
    List<NewEvent<?>> records = new ArrayList<>();
    List<List<?>> some = new ArrayList<>();
    int bytes = 0;
    for (List<?> row : rows) {
      // Its JSON also has the quotes of the strings.
      int size = row.toString().getBytes(StandardCharsets.UTF_8).length + row.size();
      if (!some.isEmpty() && bytes + size > ROW_BYTES_PER_RECORD) {
        records.add(Memos.of(entries.apply(some)));
        some = new ArrayList<>();
        bytes = 0;
      }
      some.add(row);
      bytes += size;
    }
    if (!some.isEmpty()) {
      records.add(Memos.of(entries.apply(some)));
    }
    return records;
  }

  public static List<Offer> offersIn(StreamDomainEvent<?> record) {
    return rows(record, OFFERS)
        .map(row ->
            new Offer(
                (String) row.get(0),
                number(row, 1),
                (String) row.get(2),
                (String) row.get(3),
                number(row, 4)))
        .toList();
  }

  /** None unless the record belongs to a position with such an id. */
  static List<UnhandledEvents> unhandledIn(
      StreamDomainEvent<?> record, Predicate<String> isOfPosition) {
    return Memos.string(record, POSITION).filter(isOfPosition).isEmpty()
        ? List.of()
        : rows(record, UNHANDLED)
            .map(row -> new UnhandledEvents((String) row.get(0), number(row, 1), number(row, 2)))
            .toList();
  }

  /** Whether a position that is still stored has an event among its unhandled ones. */
  public CompletionStage<Boolean> listsAsUnhandled(String stream, long version) {
    AtomicBoolean isListed = new AtomicBoolean();
    return read(
            ReadStreamOptions.all().reversed(),
            record -> {
              isListed.set(
                  unhandledIn(record, any -> true).stream()
                      .anyMatch(it ->
                          it.streamId().equals(stream)
                              && it.fromVersion() <= version
                              && version <= it.toVersion()));
              return completedFuture(!isListed.get());
            })
        .thenApply(done -> isListed.get());
  }

  private static Optional<Saved> positionIn(StreamDomainEvent<?> record) {
    if (!(record.metadata().entries().get(SLICES) instanceof List<?> slices)) {
      return Optional.empty();
    }
    return Optional.of(
        new Saved(
            Memos.string(record, POSITION).orElseThrow(),
            new SliceRange((int) number(slices, 0), (int) number(slices, 1)),
            Memos.string(record, BOOKMARK).orElseThrow(),
            Memos.number(record, START).orElseThrow(),
            Memos.number(record, PASSED).orElseThrow(),
            record.timestamp()));
  }

  private static Stream<List<?>> rows(StreamDomainEvent<?> record, String name) {
    return record.metadata().entries().get(name) instanceof List<?> rows
        ? rows.stream().map(row -> (List<?>) row)
        : Stream.of();
  }

  private static long number(List<?> row, int index) {
    return ((Number) row.get(index)).longValue();
  }

  CompletionStage<?> requireNotDeleted() {
    return store
        .getStreamInfo(streamId)
        .thenAccept(log -> {
          if (log.version() > 0 && !log.exists()) {
            throw new RejectedException(
                streamId,
                "stream '%s' is deleted, so the manager would decide its past again; force a reset to the time at which it has stopped"
                    .formatted(streamId));
          }
        });
  }

  /** Passes on one record after the other, until the range ends or the result is false. */
  public CompletionStage<Void> read(
      ReadStreamOptions range, Function<StreamDomainEvent<?>, CompletionStage<Boolean>> goesOn) {
    return Reads.eachPage(
        store, streamId, range.limit(PAGE), page -> Loop.allPass(page.events(), goesOn));
  }

  /** The latest position of each slice that passes a test, by range; empty if a slice has none. */
  CompletionStage<Map<SliceRange, Saved>> latest(
      SliceRange slices, Function<Saved, CompletionStage<Boolean>> test) {
    Map<SliceRange, Saved> found = new HashMap<>();
    BitSet missing = bitsOf(slices);
    Function<Saved, CompletionStage<Boolean>> use =
        saved ->
            test.apply(saved)
                .thenApply(passes -> {
                  BitSet own = bitsOf(saved.slices());
                  own.and(passes ? missing : new BitSet());
                  missing.andNot(own);
                  for (int min = own.nextSetBit(0);
                      min >= 0;
                      min = own.nextSetBit(own.nextClearBit(min))) {
                    found.put(new SliceRange(min, own.nextClearBit(min) - 1), saved);
                  }
                  return !missing.isEmpty();
                });
    return read(
            ReadStreamOptions.all().reversed(),
            record ->
                positionIn(record)
                    .filter(saved -> bitsOf(saved.slices()).intersects(missing))
                    .map(use)
                    .orElse(completedFuture(true)))
        .thenApply(done -> missing.isEmpty() ? found : Map.of());
  }

  private static BitSet bitsOf(SliceRange slices) {
    BitSet bits = new BitSet();
    bits.set(slices.min(), slices.max() + 1);
    return bits;
  }

  /** Deletes the records that are a day older than the latest position of each slice. */
  CompletionStage<?> trim() {
    AtomicLong lastOld = new AtomicLong();
    return latest(FeedFilter.all().sliceRange(), any -> completedFuture(true))
        .thenApply(all ->
            all.values().stream().mapToLong(Saved::savedMillis).min().orElse(0) - KEPT_MILLIS)
        .thenCompose(keptFrom ->
            read(
                ReadStreamOptions.all(),
                record -> {
                  boolean isOld = record.timestamp() < keptFrom;
                  if (isOld) {
                    lastOld.set(record.version());
                  }
                  return completedFuture(isOld);
                }))
        .thenCompose(done ->
            lastOld.get() == 0
                ? completedFuture(null)
                : store.truncateStream(streamId, lastOld.get() + 1));
  }
}
