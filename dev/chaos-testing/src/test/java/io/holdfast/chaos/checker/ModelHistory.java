// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static java.util.Objects.requireNonNull;

import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Makes a history that a store which keeps its promises can have: clients overlap, answers are late
 * or lost, what was not answered happens later or never, owners know what is old, and reads meet
 * deletions half-way.
 */
final class ModelHistory {
  private record Task(long at, long order, Runnable work) implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private static final int STREAMS = 4;
  private static final int CLIENTS = 5;

  private final Random random;
  private final boolean deleting;
  private final boolean combining;
  private final List<HistoryRecord> records = new ArrayList<>();
  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private final Map<String, ModelStream> streams = new LinkedHashMap<>();
  private final List<ModelConsumer.Logged> log = new ArrayList<>();
  private final List<ModelConsumer> consumers = new ArrayList<>();
  private final Deque<Operation> again = new ArrayDeque<>();
  private long now;
  private long order;
  private long nextOp;
  private long nextId;
  private long left;

  private ModelHistory(long seed, int operations, boolean deleting, boolean combining) {
    this.random = new Random(seed);
    this.deleting = deleting;
    this.combining = combining;
    this.left = operations;
  }

  /**
   * @param deleting whether streams are truncated, deleted, closed and limited
   * @param combining whether appends go to several streams, and depend on queries; and whether
   *     clients wait for a consumer
   */
  static List<HistoryRecord> make(long seed, int operations, boolean deleting, boolean combining) {
    return new ModelHistory(seed, operations, deleting, combining).make();
  }

  private List<HistoryRecord> make() {
    records.add(new HistoryRecord.Header(0, HistoryRecord.FORMAT, "", 0, Map.of()));
    for (int i = 0; i < STREAMS; i++) {
      add("Order|" + i);
      add("Actor|" + i);
    }
    addConsumer("feed-all", "feed", "");
    addConsumer("feed-orders", "feed", "Order|");
    addConsumer("subscription", "subscription", "Order|");
    for (int client = 0; client < CLIENTS; client++) {
      int number = client;
      later(1, () -> goOn("client-" + number, 0));
    }
    runAll();
    end();
    return records;
  }

  private void add(String stream) {
    streams.put(stream, new ModelStream());
  }

  private ModelStream stream(String id) {
    return requireNonNull(streams.get(id), id);
  }

  private void addConsumer(String name, String kind, String prefix) {
    consumers.add(new ModelConsumer(name, kind, prefix, log, this::stream, records::add, random));
  }

  private ModelConsumer consumer(String name) {
    return consumers.stream()
        .filter(consumer -> consumer.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void later(int atMost, Runnable work) {
    tasks.add(new Task(now + 1 + random.nextInt(atMost), order++, work));
  }

  private void runAll() {
    for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
      now = task.at();
      task.work().run();
    }
  }

  private void goOn(String client, int generation) {
    if (left-- <= 0) {
      return;
    }
    if (random.nextInt(30) == 0) {
      long fault = nextOp * 1000;
      records.add(new HistoryRecord.FaultBegin(now, fault, "freeze", "app-1", ""));
      later(200, () -> records.add(new HistoryRecord.FaultEnd(now, fault)));
    }
    consumers.get(random.nextInt(consumers.size())).readSome(now);
    String name = "%s.%s".formatted(client, generation);
    Operation operation = choose();
    long op = ++nextOp;
    records.add(new HistoryRecord.Invocation(now, op, name, operation));
    int fate = random.nextInt(100);
    if (fate < 4) { // Nothing is done.
      later(10, () -> complete(op, new Outcome.Unavailable("no quorum"), client, generation));
    } else if (fate < 12) { // No answer comes; it is done later, or never.
      if (random.nextBoolean()) {
        later(400, () -> effect(operation));
      }
      boolean isAppend =
          operation instanceof Operation.Append
              || operation instanceof Operation.AppendUnless
              || operation instanceof Operation.AppendAll;
      if (isAppend && random.nextInt(3) > 0) {
        again.add(operation);
      }
      if (random.nextBoolean()) {
        later(20, () -> complete(op, new Outcome.Unknown("no answer"), client, generation));
      } else {
        later(20, () -> goOn(client, generation + 1));
      }
    } else {
      later(
          20,
          () -> {
            ModelStream.View view = stream(operation.stream()).view();
            Outcome outcome = effect(operation);
            later(20, () -> complete(op, finish(operation, outcome, view), client, generation));
          });
    }
  }

  private void complete(long op, Outcome outcome, String client, int generation) {
    records.add(new HistoryRecord.Completion(now, op, outcome));
    later(10, () -> goOn(client, generation));
  }

  private Operation choose() {
    boolean actor = random.nextInt(6) == 0;
    List<String> names = List.copyOf(streams.keySet());
    String stream = names.get(random.nextInt(names.size() / 2) * 2 + (actor ? 1 : 0));
    long version = stream(stream).version();
    if (actor) {
      return random.nextInt(3) == 0
          ? new Operation.Recover(stream)
          : new Operation.Persist(stream, ids(), version);
    }
    @Nullable Operation retry = random.nextBoolean() ? again.poll() : null;
    if (retry != null) {
      return retry;
    } else if (combining && random.nextInt(3) == 0) {
      return combine(stream, version);
    }
    Consistency consistency = random.nextInt(3) == 0 ? Consistency.OWNER : Consistency.LINEARIZABLE;
    int kind = random.nextInt(100);
    if (kind < 45) {
      return new Operation.Append(stream, ids(), expected(version));
    } else if (kind < 48) {
      return new Operation.Append(stream, List.of(), expected(version));
    } else if (kind < 60 || (!deleting && kind < 70)) {
      boolean whole = random.nextInt(3) > 0;
      long from = whole ? 1 : 1 + random.nextInt(5);
      long to = whole ? Long.MAX_VALUE : from + random.nextInt(10);
      int limit = random.nextInt(4) == 0 ? 3 : 0;
      return new Operation.Read(
          stream, from, to, limit, random.nextInt(4) == 0, consistency, false);
    } else if (kind < 70) {
      return change(stream, version);
    } else if (kind < 80) {
      return new Operation.GetVersion(stream, consistency);
    } else if (kind < 90) {
      return new Operation.Exists(stream, consistency);
    }
    return new Operation.GetInfo(stream, consistency);
  }

  private Operation combine(String stream, long version) {
    List<String> tags = List.of("t" + random.nextInt(3), "u" + random.nextInt(3));
    List<List<String>> query =
        random.nextBoolean() ? List.of(tags) : List.of(List.of(tags.get(0)), List.of(tags.get(1)));
    return switch (random.nextInt(6)) {
      case 0 ->
          new Operation.AppendUnless(
              stream, ids(), tags, query, Math.max(0, version + 1 - random.nextInt(6)));
      case 1 -> new Operation.Find(stream, query);
      case 2 -> new Operation.AwaitHandled(stream, 1 + version, "subscription");
      case 3 -> new Operation.AwaitCaughtUp(stream, "subscription");
      default -> {
        List<Operation.Part> parts = new ArrayList<>();
        for (int i = random.nextInt(STREAMS); parts.size() < 3; i++) {
          String other = "Order|" + i % STREAMS;
          long stands = stream(other).version();
          parts.add(
              parts.size() == 2
                  ? new Operation.Part(other, List.of(), Expected.exactly(stands), 0)
                  : new Operation.Part(other, ids(), expected(stands), 0));
        }
        yield new Operation.AppendAll(parts);
      }
    };
  }

  private List<String> ids() {
    List<String> ids = new ArrayList<>();
    for (int i = random.nextInt(3) == 0 ? 3 : 1; i > 0; i--) {
      ids.add("e" + ++nextId);
    }
    return ids;
  }

  private Expected expected(long version) {
    return switch (random.nextInt(6)) {
      case 0 -> Expected.noStream();
      case 1 -> Expected.streamExists();
      case 2, 3 -> Expected.exactly(Math.max(0, version - random.nextInt(2)));
      default -> Expected.any();
    };
  }

  private Operation change(String stream, long version) {
    return switch (random.nextInt(12)) {
      case 0, 1, 2, 3, 4 -> new Operation.Truncate(stream, 1 + random.nextInt(3 + (int) version));
      case 5, 6 -> new Operation.Delete(stream, expected(version));
      case 7, 8, 9 -> new Operation.SetMaxCount(stream, random.nextInt(5));
      case 10 -> new Operation.GetInfo(stream, Consistency.LINEARIZABLE);
      default ->
          random.nextInt(8) == 0
              ? new Operation.Close(stream, expected(version))
              : new Operation.GetInfo(stream, Consistency.LINEARIZABLE);
    };
  }

  /** Carries out an operation at one moment. */
  private Outcome effect(Operation operation) {
    String id = operation.stream();
    ModelStream stream = stream(id);
    Outcome outcome;
    switch (operation) {
      case Operation.AppendAll all -> outcome = append(all);
      case Operation.Find find -> outcome = stream.find(find);
      case Operation.AwaitHandled awaited -> outcome = await(awaited);
      case Operation.AwaitCaughtUp awaited -> {
        consumer(awaited.consumer()).readAll(now);
        outcome = Outcome.ok(new Result.Handled());
      }
      case Operation.Adding adding -> {
        long before = stream.version();
        outcome =
            adding instanceof Operation.Persist persist && persist.after() != before
                ? new Outcome.Unknown("was taken by another writer")
                : stream.append(adding);
        logAfter(before, id);
      }
      case Operation.Recover _ ->
          outcome = stream.recover(random.nextInt((int) stream.version() + 1));
      default -> outcome = stream.change(operation);
    }
    if (random.nextInt(3) == 0) {
      stream.forget();
    }
    if (random.nextInt(3) > 0) {
      stream.tellOwner();
    }
    return outcome;
  }

  private void logAfter(long before, String id) {
    for (long version = before + 1; version <= stream(id).version(); version++) {
      log.add(new ModelConsumer.Logged(id, version));
    }
  }

  /** To all streams or none. */
  private Outcome append(Operation.AppendAll all) {
    Map<String, Long> conflicts = new HashMap<>();
    List<Long> firsts = new ArrayList<>();
    boolean isClosed = false;
    int stored = 0;
    for (Operation.Part part : all.parts()) {
      Outcome outcome = stream(part.stream()).decide(part);
      long first = 0;
      if (outcome instanceof Outcome.Conflict conflict) {
        conflicts.put(part.stream(), conflict.actualVersion());
      } else if (outcome instanceof Outcome.Ok ok
          && ok.result() instanceof Result.Appended appended
          && !part.ids().isEmpty()) {
        first = appended.first();
        stored += appended.already() ? 1 : 0;
      }
      isClosed |= outcome instanceof Outcome.Refused;
      firsts.add(first);
    }
    long withEvents = all.parts().stream().filter(part -> !part.ids().isEmpty()).count();
    if (stored == withEvents) {
      return Outcome.ok(new Result.AppendedAll(firsts, true));
    } else if (isClosed) {
      return new Outcome.Refused(true, "closed");
    } else if (!conflicts.isEmpty() || stored > 0) {
      return new Outcome.Conflicts(conflicts);
    }
    for (Operation.Part part : all.parts()) {
      long before = stream(part.stream()).version();
      stream(part.stream()).append(part);
      logAfter(before, part.stream());
    }
    return Outcome.ok(new Result.AppendedAll(firsts, false));
  }

  private Outcome await(Operation.AwaitHandled awaited) {
    ModelStream stream = stream(awaited.stream());
    if (awaited.version() > stream.version()) {
      return new Outcome.Conflict(-1);
    }
    boolean isHandled =
        stream.isDeleted(awaited.version())
            || consumer(awaited.consumer()).wasGiven(awaited.stream(), awaited.version());
    return isHandled ? Outcome.ok(new Result.Handled()) : new Outcome.Unavailable("later");
  }

  /** Reads are answered with what was known, and with what storage has only now. */
  private Outcome finish(Operation operation, Outcome outcome, ModelStream.View view) {
    ModelStream stream = stream(operation.stream());
    ModelStream.View old = stream.ownersView();
    return switch (operation) {
      case Operation.Read read ->
          stream.read(read, read.consistency() == Consistency.OWNER ? old : view);
      case Operation.GetVersion get -> {
        ModelStream.View seen = get.consistency() == Consistency.OWNER ? old : view;
        yield Outcome.ok(new Result.Version(seen.version()));
      }
      case Operation.Exists get -> {
        ModelStream.View seen = get.consistency() == Consistency.OWNER ? old : view;
        yield Outcome.ok(new Result.Existence(seen.first() <= seen.version()));
      }
      case Operation.GetInfo get -> {
        ModelStream.View seen = get.consistency() == Consistency.OWNER ? old : view;
        yield Outcome.ok(
            new Result.Info(seen.version(), seen.first(), seen.closed(), seen.maxCount()));
      }
      default -> outcome;
    };
  }

  /** All is quiet: the consumers come to the end, and every stream is read. */
  private void end() {
    now += 10;
    for (ModelConsumer consumer : consumers) {
      consumer.readAll(now);
      records.add(new HistoryRecord.CaughtUp(now, consumer.name()));
    }
    for (Map.Entry<String, ModelStream> stream : streams.entrySet()) {
      long from = 1;
      while (from > 0) {
        Operation.Read page = Operation.Read.last(stream.getKey(), from);
        Operation.Read asked =
            new Operation.Read(
                page.stream(), from, page.to(), 50, false, Consistency.LINEARIZABLE, true);
        long op = ++nextOp;
        records.add(new HistoryRecord.Invocation(++now, op, "last", asked));
        Outcome outcome = stream.getValue().read(asked, stream.getValue().view());
        records.add(new HistoryRecord.Completion(++now, op, outcome));
        from =
            outcome instanceof Outcome.Ok ok && ok.result() instanceof Result.Events events
                ? events.continueFrom()
                : 0;
      }
    }
  }
}
