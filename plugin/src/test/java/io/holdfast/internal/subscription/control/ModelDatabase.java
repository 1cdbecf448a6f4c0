// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.subscription.control.ModelLog.Event;
import io.holdfast.internal.subscription.control.World.Rule;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.handler.FailedEventException;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.handler.LedgerStore.Contents;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.handler.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The database of the handlers, which checks each effect. Transactions are atomic here; the module
 * for SQL has the tests of locks and isolation.
 */
final class ModelDatabase {
  enum Kind {
    ONE_BY_ONE,
    BATCHES,
    TRANSACTIONS,
    LEDGER
  }

  /**
   * @param positions the entries of the log that were committed with an offset
   * @param names the subjects whose data it has in clear, and the node that wrote it last
   */
  private record Tables(
      Map<Integer, String> offsets,
      Set<Event> effects,
      Map<String, Long> versions,
      Map<String, NavigableSet<Long>> parked,
      Set<Long> positions,
      Map<String, World.Machine> names) {
    Tables() {
      this(
          new HashMap<>(),
          new HashSet<>(),
          new HashMap<>(),
          new HashMap<>(),
          new HashSet<>(),
          new HashMap<>());
    }

    Tables copy() {
      Map<String, NavigableSet<Long>> lists = new HashMap<>();
      parked.forEach((stream, list) -> lists.put(stream, new TreeSet<>(list)));
      return new Tables(
          new HashMap<>(offsets),
          new HashSet<>(effects),
          new HashMap<>(versions),
          lists,
          new HashSet<>(positions),
          new HashMap<>(names));
    }
  }

  static final Duration TIMEOUT = Duration.ofSeconds(2);

  final Kind kind;
  private final World world;
  private final ModelLog log;
  private final ModelRows rows;
  private final PlantedBug bug;
  private final boolean keepsOrder;
  private final boolean hasTimeout;
  private final Set<World.Machine> withHangingCall = new HashSet<>();
  final long millisPerEvent;
  private Tables tables = new Tables();
  private Tables backup = new Tables();
  private boolean wasRestored;

  /** The owed events that an earlier release has dropped, until an offset names them again. */
  private final Set<Event> unnamed = new HashSet<>();

  /** The offsets before the last restore, until the next transaction. */
  private @Nullable Map<Integer, String> remembered;

  /** The rebuild that has locked all offsets. */
  private @Nullable Object rebuild;

  boolean isDown;
  long restoredAt = -1;

  /** Whether a transactional handler has a connection for each call. */
  boolean hasPool;

  /** The number of instances for which an offset without a number is meant. */
  int firstInstances;

  /** From then on, a node may give up a call at any time. */
  boolean wasInterrupted;

  ModelDatabase(
      World world,
      ModelLog log,
      ModelRows rows,
      PlantedBug bug,
      Kind kind,
      boolean keepsOrder,
      boolean hasTimeout) {
    this.world = world;
    this.log = log;
    this.rows = rows;
    this.bug = bug;
    this.kind = kind;
    this.keepsOrder = keepsOrder;
    this.hasTimeout = hasTimeout;
    this.millisPerEvent = world.oneIn(5) ? 600 : 1;
  }

  boolean has(Event event) {
    return tables.effects().contains(event);
  }

  boolean hadSince(Event event, long millis) {
    return has(event) || event.appliedUntil >= millis;
  }

  boolean hasTransactions() {
    return kind == Kind.TRANSACTIONS || kind == Kind.LEDGER;
  }

  /** Without transactions, nobody can know of a late write whose node has died. */
  List<String> namesOf(Set<String> subjects) {
    return subjects.stream()
        .filter(tables.names()::containsKey)
        .filter(
            subject -> hasTransactions() || !requireNonNull(tables.names().get(subject)).isDead())
        .toList();
  }

  ErasureHandling.Callback onErased(World.Machine machine) {
    return (subject, offset) ->
        call(
            machine,
            0,
            draft -> {
              offset.ifPresent(change -> compareAndSet(draft, change));
              world.trace(() -> "removes " + subject);
              draft.names().remove(subject);
            });
  }

  /** Rewrites the offsets like an earlier release, which relies on the rows of parked events. */
  void dropAnnotations() {
    for (Map.Entry<Integer, String> offset : tables.offsets().entrySet()) {
      Optional<String> text = Optional.of(offset.getValue());
      if (!wasRestored && Receipt.in(text).isEmpty()) {
        OwedEvents owed = rows.owedIn(offset.getValue());
        log.events().stream()
            .filter(event -> owed.has(event.stream, event.version))
            .forEach(unnamed::add);
        offset.setValue(OwedAnnotation.withoutAnnotations(text).orElseThrow());
      }
    }
  }

  boolean namesAllOwed() {
    return unnamed.stream().filter(log::isRequired).allMatch(this::has);
  }

  void backUp() {
    backup = tables.copy();
  }

  void restore() {
    remembered = tables.offsets();
    wasRestored = true;
    unnamed.clear();
    restoredAt = world.millis();
    rebuild = null;
    replace(backup.copy());
  }

  private void replace(Tables next) {
    tables.effects().forEach(event -> event.appliedUntil = world.millis());
    tables = next;
  }

  /** Commits all of the work or nothing. */
  private Object transaction(Consumer<Tables> work) {
    if (isDown || rebuild != null) {
      throw outage(isDown ? "the database is down" : "waits for a lock");
    }
    Tables draft = tables.copy();
    work.accept(draft);
    for (Event event : log.events()) {
      if (draft.effects().contains(event) && !has(event)) {
        checkOrder(event, draft);
        event.isParkedAnew = false;
      }
    }
    draft.offsets().keySet().forEach(instance -> checkOwed(instance, draft));
    tables = draft;
    remembered = null;
    return true;
  }

  private RuntimeException outage(String reason) {
    return kind == Kind.LEDGER
        ? new LedgerStore.OutageException(reason, null)
        : new IllegalStateException(reason);
  }

  private void checkOrder(Event event, Tables draft) {
    world.trace(() -> "applies " + event);
    for (Event earlier : log.stream(event.stream).subList(0, (int) event.version - 1)) {
      world.require(
          !keepsOrder || !log.isRequired(earlier) || draft.effects().contains(earlier),
          earlier.parkedUntil < 0 ? Rule.SKIPS_NO_EVENT : Rule.KEEPS_ORDER,
          () -> event + " has overtaken " + earlier);
    }
  }

  /** Any state may be restored. So it has each event before its offsets, or records it as owed. */
  private void checkOwed(int instance, Tables draft) {
    String text = requireNonNull(draft.offsets().get(instance));
    if (text.equals(tables.offsets().get(instance))) {
      return;
    }
    OffsetText stored = OffsetText.parse(Optional.of(text));
    if (stored.instances() == OffsetText.NONE || stored.offset().isEmpty()) {
      return;
    }
    int instances = stored.instances() == OffsetText.ANY ? firstInstances : stored.instances();
    Map<String, Set<Long>> owed = new HashMap<>(draft.parked());
    OwedEvents named = rows.owedIn(text);
    owed.putAll(named.byStream());
    unnamed.removeIf(event -> named.has(event.stream, event.version));
    for (Event event :
        log.before(stored.offset().get(), InstanceSlices.slicesOf(instance, instances))) {
      world.require(
          !log.isRequired(event)
              || draft.effects().contains(event)
              || unnamed.contains(event)
              || owed.getOrDefault(event.stream, Set.of()).contains(event.version),
          Rule.RECORDS_WHAT_IS_OWED,
          () -> "the offset %s has passed %s".formatted(text, event));
    }
  }

  private void compareAndSet(Tables draft, OffsetChange change) {
    if (!change.before().equals(Optional.ofNullable(draft.offsets().get(change.instance())))
        && bug != PlantedBug.OVERWRITES_OFFSET) {
      throw outage("another offset is stored");
    }
    world.trace(change::toString);
    String stored =
        switch (bug) {
          case DROPS_RECEIPTS ->
              change.after().replaceFirst("\\d+#parked:u[^/]*/|#parked:n[^/]*", "");
          case RECORDS_NOTHING_OWED -> change.after().replaceFirst("\\d+#owed:u[^/]*/", "");
          default -> change.after();
        };
    draft.offsets().put(change.instance(), stored);
  }

  private void apply(World.Machine machine, Tables draft, FeedEvent given) {
    Event event = log.event(given.event().streamId(), given.event().version());
    if (kind == Kind.LEDGER) {
      if (event.version <= draft.versions().getOrDefault(event.stream, 0L)) {
        return;
      }
      NavigableSet<Long> parked = draft.parked().getOrDefault(event.stream, new TreeSet<>());
      if (parked.lower(event.version) != null) {
        throw new LedgerStore.EarlierEventParkedException(event.stream, parked.first());
      }
      parked.remove(event.version);
      draft.versions().put(event.stream, event.version);
    }
    if (!(given.event().payload() instanceof ModelLog.Wanted)) {
      throw new IllegalStateException("no class for " + event);
    } else if (event.isPoison) {
      event.failures++;
      throw event.version % 2 == 0
          ? new ParkEventException("poison")
          : new IllegalStateException("poison");
    }
    draft.effects().add(event);
    if (((ModelLog.Wanted) given.event().payload()).hasName()) {
      draft.names().put(requireNonNull(event.subject), machine);
    }
  }

  private void commit(World.Machine machine, Tables draft, FeedBatch batch) {
    batch.offset().ifPresent(change -> compareAndSet(draft, change));
    boolean isReplay =
        kind == Kind.TRANSACTIONS && batch.offset().filter(this::staysInPlace).isPresent();
    for (FeedEvent given : batch.events()) {
      Event event = log.event(given.event().streamId(), given.event().version());
      // A repetition in the feed may park an event that has taken effect, and a former owner one
      // that its successor applies.
      world.require(
          !isReplay || !has(event) || event.isParkedAnew || event.isParkedByFormerOwner,
          Rule.REPLAYS_ONCE,
          () -> event + " is replayed after it has taken effect");
      apply(machine, draft, given);
    }
    // After a restore, an instance may have to begin again, and a ledger leaves out what it has.
    if (batch.offset().isPresent() && !isReplay && !(kind == Kind.LEDGER && wasRestored)) {
      for (FeedEvent given : batch.events()) {
        world.require(
            draft.positions().add(ModelLog.position(given)),
            Rule.COMMITS_ONCE,
            () -> "entry %s of the log is committed again".formatted(ModelLog.position(given)));
      }
    }
  }

  private boolean staysInPlace(OffsetChange change) {
    return place(change.before().orElse("")).equals(place(change.after()));
  }

  private static String place(String offset) {
    return offset.substring(offset.indexOf('/') + 1);
  }

  /** A call may hang. A transaction that exceeds the timeout is cancelled. */
  private CompletionStage<?> call(World.Machine machine, int events, Consumer<Tables> work) {
    long time = events * millisPerEvent;
    if ((events > 0 && world.isFault() && world.oneIn(3))
        || (hasTimeout && time > TIMEOUT.toMillis())) {
      withHangingCall.add(machine);
      return new CompletableFuture<>();
    }
    return machine.request(time, () -> transaction(work));
  }

  /** The database does not learn whether an operator has interrupted the call since. */
  boolean mayHangOn(World.Machine machine) {
    return !hasTimeout && withHangingCall.contains(machine);
  }

  /** Keeps the effects of the events before a bad one, as the publisher for Kafka does. */
  private CompletionStage<?> applyUntilFailure(World.Machine machine, List<FeedEvent> events) {
    List<FailedEventException> failures = new ArrayList<>();
    int shift = bug == PlantedBug.NAMES_LATER_EVENT ? 1 : 0;
    Consumer<Tables> work =
        draft -> {
          for (int i = 0; i < events.size() && failures.isEmpty(); i++) {
            try {
              apply(machine, draft, events.get(i));
            } catch (RuntimeException e) {
              failures.add(new FailedEventException(i + shift, e));
            }
          }
        };
    return call(machine, events.size(), work)
        .thenRun(() -> {
          if (!failures.isEmpty()) {
            throw failures.get(0);
          }
        });
  }

  private Contents contents() {
    if (isDown) {
      throw outage("the database is down");
    }
    // A transaction changes only its copy of the tables.
    Map<String, Set<Long>> parked = new HashMap<>(tables.parked());
    parked.values().removeIf(list -> list.isEmpty() || bug == PlantedBug.IGNORES_LEDGER);
    return new Contents(
        Map.copyOf(
            bug == PlantedBug.TRUSTS_MEMORY && remembered != null ? remembered : tables.offsets()),
        parked);
  }

  EventHandling handling(World.Machine machine, Ledger ledger) {
    ModelConnections connections =
        new ModelConnections(world, () -> wasInterrupted || rows.requests.mayHaveInterrupted);
    long limit = hasTimeout ? TIMEOUT.toMillis() : Integer.MAX_VALUE;
    FeedBatchHandler plain =
        events -> {
          rows.redeliveries.offered(machine, events);
          // Batches fail in both ways: as a whole, or at an event that the handler names.
          CompletionStage<?> call =
              events.size() % 2 == 0
                  ? applyUntilFailure(machine, events)
                  : call(
                      machine,
                      events.size(),
                      draft -> commit(machine, draft, new FeedBatch(events, Optional.empty())));
          // Replays run beside the instance.
          return ModelConnections.areOfFirstInstance(events) && !wasParked(events.get(0))
              ? connections.use(0, limit, call)
              : call;
        };
    return switch (kind) {
      case ONE_BY_ONE -> EventHandling.oneByOne(event -> plain.handle(List.of(event)));
      case BATCHES -> EventHandling.inBatches(8, plain);
      case LEDGER -> EventHandling.inTransactions(8, ledger);
      case TRANSACTIONS ->
          EventHandling.inTransactions(
              8,
              new TransactionalFeedHandler() {
                @Override
                public CompletionStage<Optional<String>> offset(int instance) {
                  CompletionStage<Optional<String>> read =
                      machine.request(
                          () -> Optional.ofNullable(contents().offsets().get(instance)));
                  return hasPool ? read : connections.use(instance, Integer.MAX_VALUE, read);
                }

                @Override
                public CompletionStage<?> handle(FeedBatch batch) {
                  CompletionStage<?> call = ledger.handle(batch);
                  return hasPool
                      ? call
                      : connections.use(batch.offset().orElseThrow().instance(), limit, call);
                }

                @Override
                public boolean allowsOverlappingCalls() {
                  return hasPool || bug == PlantedBug.OVERLAPS_CALLS;
                }
              });
    };
  }

  private boolean wasParked(FeedEvent given) {
    return log.event(given.event().streamId(), given.event().version()).parkedUntil >= 0;
  }

  /** The database as a node reaches it. */
  final class Ledger implements LedgerStore {
    private final World.Machine machine;
    private @Nullable Host host;

    /** How many calls may have changed the database. */
    int changes;

    Ledger(World.Machine machine) {
      this.machine = machine;
    }

    private CompletionStage<?> change(int events, Consumer<Tables> work) {
      changes++;
      return call(machine, events, work);
    }

    @Override
    public void attach(Host subscription) {
      host = subscription;
    }

    @Override
    public Class<?> payloadType() {
      return ModelLog.Wanted.class;
    }

    @Override
    public CompletionStage<Contents> read() {
      if (bug == PlantedBug.REPAIRS_WHILE_READING && wasRestored) {
        var _ = change(0, draft -> {});
      }
      return machine.request(ModelDatabase.this::contents);
    }

    @Override
    public CompletionStage<Contents> open(int instance) {
      changes++;
      return machine.request(() -> {
        transaction(draft -> {});
        return contents();
      });
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      return change(batch.events().size(), draft -> commit(machine, draft, batch));
    }

    @Override
    public CompletionStage<?> park(OffsetChange change, String stream, long version) {
      return change(
          0,
          draft -> {
            compareAndSet(draft, change);
            if (version > draft.versions().getOrDefault(stream, 0L)) {
              draft.parked().computeIfAbsent(stream, added -> new TreeSet<>()).add(version);
            }
          });
    }

    @Override
    public CompletionStage<?> replay(String stream, long version, List<FeedEvent> parts) {
      // In place of a lock, a replay of personal data fails if a cursor has moved.
      boolean isPersonal = parts.stream().anyMatch(part -> part.event().subject() != null);
      List<String> locked = cursors();
      return requireNonNull(host)
          .requireUnerased(parts)
          .thenCompose(unerased ->
              replay(stream, version, parts, () -> !isPersonal || cursors().equals(locked)));
    }

    private List<String> cursors() {
      return tables.offsets().values().stream()
          .map(text -> text.substring(0, text.indexOf('/') + 1))
          .toList();
    }

    private CompletionStage<?> replay(
        String stream, long version, List<FeedEvent> parts, BooleanSupplier hasLock) {
      return change(
          parts.size(),
          draft -> {
            if (!hasLock.getAsBoolean()) {
              throw outage("has lost its lock");
            }
            if (draft.parked().getOrDefault(stream, new TreeSet<>()).remove(version)) {
              parts.forEach(part -> apply(machine, draft, part));
            }
          });
    }

    @Override
    public CompletionStage<?> replaceOffsets(
        Map<Integer, String> before, Map<Integer, String> changed) {
      return change(
          0,
          draft -> {
            if (!draft.offsets().equals(before)) {
              throw outage("other offsets are stored");
            }
            world.trace(() -> "assigns " + changed);
            draft.offsets().putAll(changed);
            if (bug == PlantedBug.HANDS_OVER_LATEST_CURSOR) {
              Cursor latest =
                  before.values().stream()
                      .map(text -> OffsetText.parse(Optional.of(text)).erased())
                      .max(Comparator.comparingLong(Cursor::number))
                      .orElse(Cursor.NONE);
              draft
                  .offsets()
                  .replaceAll((i, text) -> OffsetText.parse(Optional.of(text)).with(latest).text());
            }
          });
    }

    /** The database ends the transaction if it takes too long. */
    @Override
    public CompletionStage<Void> rebuildOnRequest(Optional<FeedOffset> from, List<String> emptied) {
      rebuild();
      return CompletableFuture.completedFuture(null);
    }

    void rebuild() {
      Host subscription = requireNonNull(host);
      Object lock = new Object();
      Runnable release = () -> rebuild = lock.equals(rebuild) ? null : rebuild;
      subscription
          .beginnings(Optional.empty())
          .thenCompose(offsets -> {
            transaction(draft -> {});
            rebuild = lock;
            world.outside.later(3_000, release);
            return subscription
                .rebuilding(offsets.size(), contents().parked())
                .thenCompose(
                    done -> machine.request(() -> lock.equals(rebuild) && beginAgain(offsets)));
          })
          .whenComplete((done, failure) -> release.run());
    }

    private boolean beginAgain(List<String> offsets) {
      world.trace(() -> "rebuilds");
      Tables empty = new Tables();
      empty.offsets().putAll(tables.offsets());
      boolean keepsCursors = requireNonNull(host).skipsEarlierErasures();
      for (int i = 0; i < offsets.size(); i++) {
        String locked = keepsCursors ? tables.offsets().get(i) : null;
        empty.offsets().put(i, LedgerStore.keepingErasures(offsets.get(i), locked));
      }
      replace(empty);
      return true;
    }
  }
}
