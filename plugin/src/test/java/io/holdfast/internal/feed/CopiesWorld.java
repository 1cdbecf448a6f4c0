// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.common.SharedPages;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.fence.Revocation;
import io.holdfast.internal.fence.RowUpdate;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.BatchCopy;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import io.holdfast.internal.writerlog.StoredBatch;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One stream, its writers, its copies and readers, for {@link CopiesSearchTest}. Writers, their
 * logs, the merging of logs and the shared pages are the code of production.
 *
 * <p>Left out, and tested live: the bytes of copies, how a removal finds them, and transactions.
 * Left to the search of the fence: replicas, and the steps inside a claim. A batch has one event,
 * whose content is its epoch. A reader reads all in one step.
 */
final class CopiesWorld {
  /** A planted bug. */
  enum Bug {
    NONE,
    COPIES_ARE_REMOVED_AFTER_THE_DELETION,
    A_FAILED_REMOVAL_IS_IGNORED,
    A_LATE_COPY_OUTLIVES_ITS_REMOVAL,
    THE_OWNER_GOES_ON_COPYING,
    A_BATCH_IS_COPIED_BEFORE_ITS_OUTCOME,
    A_VOID_ENTRY_IS_DELIVERED_FROM_ITS_COPY,
    A_COPY_OF_ANOTHER_EPOCH_IS_TAKEN,
    A_PAGE_SERVES_A_LATER_READER
  }

  /**
   * @param scripts for each writer: {@code w} writes an event, {@code d} deletes all events. After
   *     a failure, the writer recovers and goes on with the next letter
   * @param failures how many requests may end without an answer
   */
  record Bounds(List<String> scripts, int failures, int readers) {}

  record Choice(String label, Runnable action) {}

  private static final String STREAM = "s";
  private static final long REMOVED = -1;

  private record Request(
      Node node, String name, Supplier<?> effect, CompletableFuture<Object> answer) {}

  /** A claim has deleted the rows after a sequence number, up to an epoch. */
  private record Clearing(long after, long epoch) {}

  private final Bug bug;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<List<BatchCopy>> copiesInFlight = new ArrayList<>();
  private int failures;
  private int readers;
  private long ticks;
  private final Clocks clocks =
      new Clocks(() -> Instant.ofEpochSecond(1), () -> ++ticks, pause -> completedFuture(null));

  private @Nullable StreamOwnership owner;
  private final TreeMap<Long, StoredBatch> events = new TreeMap<>();
  private final List<Clearing> clearings = new ArrayList<>();
  private long erasedTo;

  /** By place and sequence number: the epoch of the copy, or {@link #REMOVED}. */
  private final Map<CopyPlace, Map<Long, Long>> copies = new HashMap<>();

  private final SharedPages<CopyPlace, Map<Long, Long>> pages =
      new SharedPages<>(clocks, 100, page -> 1);
  private final Moment start = clocks.now();
  private final StringBuilder pagesRead = new StringBuilder();
  private boolean usedCopy;
  private @Nullable String violation;

  CopiesWorld(Bounds bounds, Bug bug) {
    this.bug = bug;
    this.failures = bounds.failures();
    this.readers = bounds.readers();
    bounds.scripts().forEach(script -> nodes.add(new Node(script)));
    nodes.get(0).begin();
  }

  List<Choice> choices() {
    List<Choice> choices = new ArrayList<>();
    for (Node node : nodes) {
      if (!node.begun) {
        choices.add(new Choice(node.name + " begins", node::begin));
      }
    }
    for (Request request : requests) {
      String label = request.node().name + ": " + request.name();
      choices.add(new Choice(label, () -> end(request, true, true)));
      if (failures > 0) {
        choices.add(new Choice(label + ", without an answer", () -> end(request, true, false)));
        choices.add(new Choice(label + " is lost", () -> end(request, false, false)));
      }
    }
    for (List<BatchCopy> sent : copiesInFlight) {
      choices.add(
          new Choice(
              "a copy arrives",
              () -> {
                copiesInFlight.remove(sent);
                sent.forEach(copy -> store(copy.entry()));
              }));
    }
    if (readers > 0 && !copies.isEmpty()) {
      choices.add(new Choice("a new reader reads", this::read));
    }
    return choices;
  }

  private void end(Request request, boolean takesEffect, boolean isAnswered) {
    requests.remove(request);
    Object result = takesEffect ? request.effect().get() : null;
    if (isAnswered) {
      request.node().heard.append(request.name()).append(result);
      request.answer().complete(result);
    } else {
      failures--;
      request.node().heard.append(request.name()).append('?');
      request.answer().completeExceptionally(new StorageException("no answer", Effect.UNKNOWN));
    }
  }

  /** A writer's state follows from the answers that it got. */
  String describe() {
    StringBuilder state = new StringBuilder();
    nodes.forEach(node -> state.append(node.heard).append(node.inbox.size()).append('|'));
    events.forEach((number, batch) -> state.append(number).append(batch.entry().epoch()));
    Map<String, String> stored = new TreeMap<>();
    copies.forEach((place, page) -> stored.put(name(place), page.toString()));
    return state
        .append(
            owner == null
                ? ""
                : List.of(owner.epoch(), owner.head(), owner.deletedTo(), owner.isClaimed()))
        .append(stored)
        .append(
            copiesInFlight.stream()
                .map(sent -> name(placeOf(sent.get(0).entry())))
                .sorted()
                .toList())
        .append(List.of(erasedTo, readers, pagesRead))
        .toString();
  }

  private static String name(CopyPlace place) {
    return place.writer().getLeastSignificantBits() + "/" + place.position();
  }

  boolean usedCopy() {
    return usedCopy;
  }

  /** Every copy is of an event that is stored and not deleted, and readers get only such events. */
  Optional<String> check() {
    // These bugs need such a copy, and the search is to show what readers make of it.
    if (bug != Bug.A_VOID_ENTRY_IS_DELIVERED_FROM_ITS_COPY
        && bug != Bug.A_COPY_OF_ANOTHER_EPOCH_IS_TAKEN) {
      copies.forEach(
          (place, page) -> page.forEach((number, epoch) -> check("the table has", number, epoch)));
    }
    return Optional.ofNullable(violation);
  }

  private void check(String what, long sequenceNr, long epoch) {
    StoredBatch batch = events.get(sequenceNr);
    if (epoch == REMOVED) {
      return;
    } else if (sequenceNr <= deletedTo()) {
      violation = what + " deleted event " + sequenceNr;
    } else if (batch == null || batch.entry().epoch() != epoch) {
      violation = what + " an event " + sequenceNr + " that is no part of the stream";
    }
  }

  private long deletedTo() {
    return owner == null ? 0 : owner.deletedTo();
  }

  private static CopyPlace placeOf(LogEntry entry) {
    return requireNonNull(entry.copy());
  }

  private Map<Long, Long> page(CopyPlace place) {
    return copies.computeIfAbsent(place, first -> new TreeMap<>());
  }

  private void store(LogEntry entry) {
    page(placeOf(entry)).putIfAbsent(entry.firstSequenceNr(), entry.epoch());
  }

  private Object removeCopies(long to) {
    events
        .headMap(to, true)
        .forEach((number, batch) ->
            page(new CopyPlace(batch.writer(), batch.logPosition()))
                .compute(
                    number,
                    (same, copy) -> bug == Bug.A_LATE_COPY_OUTLIVES_ITS_REMOVAL ? null : REMOVED));
    return to;
  }

  private void read() {
    readers--;
    Moment began = bug == Bug.A_PAGE_SERVES_A_LATER_READER ? start : clocks.now();
    MergedLogs merged = new MergedLogs(_ -> false);
    for (Node node : nodes) {
      merged.add(node.id, LogRow.FIRST_POSITION);
      merged.read(node.id, node.log);
    }
    for (Optional<MergedLogs.Taken> row = merged.take(); row.isPresent(); row = merged.take()) {
      (bug == Bug.A_VOID_ENTRY_IS_DELIVERED_FROM_ITS_COPY
              ? row.get().row().entries()
              : row.get().entries().values())
          .stream().filter(entry -> entry.copy() != null).forEach(entry -> read(entry, began));
    }
  }

  private void read(LogEntry entry, Moment began) {
    CopyPlace place = placeOf(entry);
    SharedPages.Page<Map<Long, Long>> page = pages.find(place, began);
    if (page == null) {
      Map<Long, Long> found = new TreeMap<>(copies.getOrDefault(place, Map.of()));
      pagesRead.append(name(place)).append(found);
      page = pages.add(place, clocks.now(), completedFuture(found));
    }
    long epoch =
        page.content().toCompletableFuture().join().getOrDefault(entry.firstSequenceNr(), REMOVED);
    if (epoch == entry.epoch() || bug == Bug.A_COPY_OF_ANOTHER_EPOCH_IS_TAKEN) {
      usedCopy = true;
      check("a reader gets", entry.firstSequenceNr(), epoch);
    }
  }

  /** A writer, its script, and the storage as it sees it. */
  private final class Node {
    final String name = String.valueOf((char) ('A' + nodes.size()));
    final UUID id = new UUID(0, nodes.size());
    final List<LogRow> log = new ArrayList<>();
    final List<Revocation> inbox = new ArrayList<>();
    final StringBuilder heard = new StringBuilder();
    final String script;
    final Writer<String> writer;
    boolean begun;

    @SuppressWarnings("unchecked")
    Node(String script) {
      this.script = script;
      FenceStorage<String> storage =
          (FenceStorage<String>)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {FenceStorage.class},
                  (proxy, method, arguments) -> call(method.getName(), arguments));
      this.writer =
          new Writer<>(id, storage, clocks, new WriterSettings(1, 1, 10, 10), WriterListener.NONE);
    }

    void begin() {
      begun = true;
      run(0, true);
    }

    private void run(int step, boolean recovers) {
      if (step < script.length()) {
        (recovers ? writer.recover(STREAM) : writer.current(STREAM))
            .thenCompose(stream ->
                script.charAt(step) == 'w'
                    ? write(stream.highestSequenceNr() + 1)
                    : writer.deleteTo(STREAM, Long.MAX_VALUE))
            .whenComplete((done, failure) -> {
              if (failure != null && !(Stages.unwrap(failure) instanceof StorageException)) {
                violation = "the model has failed: " + failure;
              }
              run(step + 1, failure != null);
            });
      }
    }

    private CompletionStage<Void> write(long number) {
      return writer.write(
          STREAM,
          completedFuture(
              List.of(new Batch<>(STREAM, number, number, List.of("event"), Set.of(), Set.of()))));
    }

    private CompletableFuture<Object> later(String request, Supplier<?> effect) {
      CompletableFuture<Object> answer = new CompletableFuture<>();
      requests.add(new Request(this, request, effect, answer));
      return answer;
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object call(String method, Object[] a) {
      return switch (method) {
        case "timesOf" -> new LongSummaryStatistics();
        case "storeSkew", "reportStored" -> completedFuture(null);
        case "sizesOf" -> SizeBound.NONE;
        case "readSizes" -> completedFuture(SizeBound.NONE);
        case "copyOf" -> ByteBuffer.allocate(0);
        // Copies arrive at any later time here, so delaying them would add no case.
        case "logsEarly" -> false;
        // FeedSimulationTest checks the pointers.
        case "insertPointers" -> completedFuture(null);
        // No writer ends here.
        case "readSeal" -> completedFuture(Optional.empty());
        case "admit", "contest" -> completedFuture(null);
        case "admitStream" -> completedFuture(0L);
        case "insertCopies" -> copiesInFlight.add((List<BatchCopy>) a[0]);
        case "insert" -> insert((long) a[1], (long) a[2], (long) a[4]);
        case "readRevocations" -> later("fence read", () -> List.copyOf(inbox));
        case "takeOwnership" ->
            later("conditional update", () -> take((StreamOwnership) a[1], (StreamOwnership) a[2]));
        case "recordChange" ->
            later("conditional update", () -> record((long) a[1], (long) a[3]))
                .thenApply(applied -> RowUpdate.once((boolean) applied));
        case "deleteEvents" -> later("deletion of rows", () -> erase((long) a[2]));
        case "removeCopies" ->
            bug == Bug.COPIES_ARE_REMOVED_AFTER_THE_DELETION
                ? completedFuture(null)
                : later("removal of copies", () -> removeCopies((long) a[1]))
                    .exceptionallyCompose(failure ->
                        bug == Bug.A_FAILED_REMOVAL_IS_IGNORED
                            ? completedFuture(0)
                            : CompletableFuture.failedFuture(failure))
                    .thenApply(done -> null);
        default -> {
          Object result = now(method, a);
          heard.append(method.length()).append(result == null ? 0 : result.hashCode());
          yield completedFuture(result);
        }
      };
    }

    private CompletionStage<?> insert(long number, long epoch, long position) {
      LogEntry entry = new LogEntry(STREAM, number, number, epoch, Set.of(), Set.of());
      LogEntry copy = entry.copiedAt(new CopyPlace(id, position));
      if (bug == Bug.A_BATCH_IS_COPIED_BEFORE_ITS_OUTCOME
          || bug == Bug.A_VOID_ENTRY_IS_DELIVERED_FROM_ITS_COPY
          || bug == Bug.A_COPY_OF_ANOTHER_EPOCH_IS_TAKEN) {
        store(copy);
      }
      return later(
              "rows of event " + number,
              () -> {
                if (number > erasedTo
                    && clearings.stream()
                        .noneMatch(one -> number > one.after() && epoch <= one.epoch())) {
                  events.put(number, new StoredBatch(entry, id, position, null));
                }
                if (bug == Bug.THE_OWNER_GOES_ON_COPYING && deletedTo() > 0) {
                  store(copy);
                }
                return number;
              })
          .thenApply(done -> null);
    }

    /** The requests that take effect and are answered at once. */
    @SuppressWarnings("unchecked")
    private @Nullable Object now(String method, Object[] a) {
      switch (method) {
        case "propose" -> {}
        case "insertLogRow" -> log.add((LogRow) a[1]);
        case "revoke" ->
            node(a[0])
                .inbox
                .add(
                    new Revocation(new UUID(1, node(a[0]).inbox.size()), (Map<String, Long>) a[1]));
        case "clearAfter" -> {
          clearings.add(new Clearing((long) a[1], (long) a[2]));
          events
              .tailMap((long) a[1], false)
              .values()
              .removeIf(batch -> batch.entry().epoch() <= (long) a[2]);
        }
        default -> {
          return answer(method, a);
        }
      }
      return null;
    }

    private Object answer(String method, Object[] a) {
      return switch (method) {
        case "enter" -> id;
        case "readWriters", "readSummary" -> List.of();
        case "readCandidates" -> Optional.of(List.of());
        case "readLogLimit" -> Long.MAX_VALUE;
        case "readAdoption" -> Optional.empty();
        case "readOwnership" -> Optional.ofNullable(owner);
        case "announce" -> {
          owner = owner == null ? StreamOwnership.createdBy(((Bid) a[1]).owner()) : owner;
          yield null;
        }
        case "epochAfter" ->
            Optional.ofNullable(events.get((long) a[1] + 1))
                .map(batch -> batch.entry().epoch())
                .orElse(0L);
        case "readTail" ->
            events.isEmpty() ? Tail.NONE : new Tail(events.lastKey(), events.lastKey());
        case "readWholeTail" -> Optional.ofNullable(events.get(((Tail) a[1]).sequenceNr()));
        case "readBatch" -> Optional.ofNullable(events.get((long) a[1]));
        case "firstUndeleted" ->
            events.isEmpty() || events.firstKey() > (long) a[1] ? 0L : events.firstKey();
        case "readLogBegin" -> LogBegin.FIRST;
        case "readLogEnd" -> node(a[0]).log.size() + 1L;
        case "readLog" -> node(a[0]).log.stream().skip((long) a[1] - 1).toList();
        default -> throw new AssertionError(method);
      };
    }
  }

  private Node node(Object writer) {
    return nodes.get((int) ((UUID) writer).getLeastSignificantBits());
  }

  private boolean take(StreamOwnership next, StreamOwnership previous) {
    boolean applies =
        previous.isClaimed() ? previous.equals(owner) : !requireNonNull(owner).isClaimed();
    owner = applies ? next : owner;
    return applies;
  }

  private boolean record(long deletedTo, long epoch) {
    StreamOwnership row = requireNonNull(owner);
    return row.epoch() == epoch
        && take(new StreamOwnership(row.owner(), epoch, row.head(), deletedTo, null), row);
  }

  private @Nullable Object erase(long to) {
    if (bug == Bug.COPIES_ARE_REMOVED_AFTER_THE_DELETION) {
      removeCopies(to);
    }
    erasedTo = Math.max(erasedTo, to);
    events.headMap(to, true).clear();
    return null;
  }
}
