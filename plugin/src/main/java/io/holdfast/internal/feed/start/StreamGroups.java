// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.FirstRows;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.Revocation;
import io.holdfast.internal.fence.ScannedStreams;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans all stored streams once, for {@link StreamReads}. To save requests, consecutive streams
 * form a group. Their first events are read together, and so are the facts that tell how far these
 * are settled ({@link GroupChecks}). The caller reads any rest stream by stream.
 *
 * <p>The scan follows the tokens (hashes of keys) of the table {@code streams}, as offsets do.
 * Events are read by key. A scan of {@code events} would have another order, all streams that the
 * filter excludes, and the tombstones of deleted ones.
 */
public final class StreamGroups {
  private static final Logger LOG = LoggerFactory.getLogger(StreamGroups.class);

  private static final int GROUPS_IN_FLIGHT = 3;

  /** A row of a range costs about this many times less than one that is read by its key. */
  private static final int RANGE_GAIN = 4;

  /**
   * A stream of a group.
   *
   * @param settled how far the events are settled; unless it is complete, the caller must read on
   * @param events the first events after the deleted ones
   */
  public record Stream(String persistenceId, SettledStream settled, List<EventRow> events) {
    public static Stream unread(String persistenceId) {
      SettledStream nothingYet = new SettledStream(0, 0, /* complete= */ false, null, null);
      return new Stream(persistenceId, nothingYet, List.of());
    }
  }

  /** A group is dense if so many streams in its token range are wanted that a range read pays. */
  private record Group(Map<String, StreamOwnership> streams, boolean isDense) {}

  private final CassandraStorage storage;
  private final Tables tables;
  private final FirstRows firstRows;
  private final Predicate<String> filter;
  private final int maxPerGroup;

  public StreamGroups(
      CassandraStorage storage,
      Tables tables,
      Use budgetUse,
      Predicate<String> filter,
      int maxPerGroup) {
    this.storage = storage;
    this.tables = tables;
    this.firstRows = tables.events().firstRows(budgetUse);
    this.filter = filter;
    this.maxPerGroup = maxPerGroup;
  }

  /** The streams from a place on that the filter includes. Run it once. */
  public Source<List<Stream>, NotUsed> read(StreamPlace begin) {
    TableScan<StoredStream> scan =
        begin.equals(StreamPlace.BEGINNING)
            ? tables.streams().scan(TokenRange.part(/* index= */ 0, /* parts= */ 1))
            : tables.streams().scanFrom(begin.persistenceId());
    return Source.unfoldAsync(scan, StreamGroups::nextPage)
        .mapConcat(this::groups)
        .mapAsync(GROUPS_IN_FLIGHT, this::readGroup);
  }

  /** Those of the listed streams that exist, without a scan and whatever the filter says. */
  public Source<List<Stream>, NotUsed> readListed(Iterable<String> distinctIds) {
    return Source.unfoldAsync(distinctIds.iterator(), this::nextListed)
        .mapAsync(GROUPS_IN_FLIGHT, this::readGroup);
  }

  private CompletionStage<Optional<Pair<Iterator<String>, Group>>> nextListed(
      Iterator<String> rest) {
    List<String> ids = new ArrayList<>();
    for (int size = maxGroupSize(); ids.size() < size && rest.hasNext(); ) {
      ids.add(rest.next());
    }
    return ids.isEmpty()
        ? completedFuture(Optional.empty())
        : StorageException.withoutEffect(tables.streams().read(ids, /* asRange= */ false))
            .thenApply(
                rows -> Optional.of(Pair.create(rest, new Group(rows, /* isDense= */ false))));
  }

  /** Follows the sizes of recent streams. */
  private int maxGroupSize() {
    return Math.min(maxPerGroup, firstRows.streamsAtOnce());
  }

  private static CompletionStage<Optional<Pair<TableScan<StoredStream>, List<StoredStream>>>>
      nextPage(TableScan<StoredStream> scan) {
    return StorageException.withoutEffect(scan.next()) // A failure says that nothing was stored.
        .thenApply(
            page -> page.isEmpty() ? Optional.empty() : Optional.of(Pair.create(scan, page)));
  }

  /** Divides a page's wanted streams into even groups. Rows without an owner are no streams. */
  private List<Group> groups(List<StoredStream> page) {
    List<StoredStream> wanted =
        page.stream()
            .filter(row -> row.owner().isPresent() && filter.test(row.persistenceId()))
            .toList();
    int maxGroupSize = maxGroupSize();
    int groupCount = (wanted.size() + maxGroupSize - 1) / maxGroupSize;
    List<Group> groups = new ArrayList<>();
    for (int i = 0; i < groupCount; i++) {
      Map<String, StreamOwnership> streams = new LinkedHashMap<>();
      wanted
          .subList(i * wanted.size() / groupCount, (i + 1) * wanted.size() / groupCount)
          .forEach(row -> streams.put(row.persistenceId(), row.owner().orElseThrow()));
      groups.add(new Group(streams, /* isDense= */ wanted.size() * RANGE_GAIN >= page.size()));
    }
    return groups;
  }

  private CompletionStage<List<Stream>> readGroup(Group group) {
    List<String> ids = List.copyOf(group.streams().keySet());
    return firstRows
        .read(group.streams()) // May omit streams, for example if memory is short.
        .thenCompose(found -> findSettled(found, new GroupChecks(storage, ids, group.isDense())))
        .exceptionally(StreamGroups::leaveUnread)
        .thenApply(
            byId -> ids.stream().map(id -> byId.getOrDefault(id, Stream.unread(id))).toList());
  }

  /** After a failure, the streams are read one by one: Cassandra may limit the keys of a query. */
  private static Map<String, Stream> leaveUnread(Throwable failure) {
    if (!(Stages.unwrap(failure) instanceof StorageException cause)) {
      throw new CompletionException(Stages.unwrap(failure));
    }
    LOG.debug("Streams are read one by one: {}", cause.getMessage());
    return Map.of();
  }

  private static CompletionStage<Map<String, Stream>> findSettled(
      List<FirstRows.Found> found, GroupChecks checks) {
    Map<String, Stream> streams = new HashMap<>();
    if (found.isEmpty()) {
      return completedFuture(streams);
    }
    return ScannedStreams.findSettled(found.stream().map(FirstRows.Found::scan).toList(), checks)
        .thenApply(settled -> {
          for (int i = 0; i < found.size(); i++) {
            String id = found.get(i).scan().persistenceId();
            streams.put(id, new Stream(id, settled.get(i), found.get(i).events()));
          }
          return streams;
        });
  }

  private record GroupChecks(CassandraStorage storage, List<String> ids, boolean isDense)
      implements ScannedStreams.Checks {
    @Override
    public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
      return storage.readDecision(transaction);
    }

    @Override
    public CompletionStage<List<Revocation>> readRevocations(Map<String, UUID> writers) {
      return storage.with(tables -> tables.revocations().read(writers));
    }

    @Override
    public CompletionStage<Map<String, StreamOwnership>> readOwnerships() {
      return storage.with(tables -> tables.streams().read(ids, /* asRange= */ isDense));
    }
  }
}
