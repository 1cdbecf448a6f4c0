// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.StoreInternals;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscription.reading.FeedReader;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The stored events, in one log that may repeat them. The model hides several logs, split events,
 * deletions and events that cannot be deserialized.
 */
final class ModelLog {
  /** The types: both builds know the first two, and the handlers take the first and the last. */
  static final String OLD = "Old";

  static final String OTHER = "Other";
  static final String NEW = "New";

  static final String STALL = "a row of the log cannot be read";

  /** The class of the payloads that a handler takes. */
  record Wanted(boolean hasName) {}

  /** A stored event, and what the checks remember of it. */
  static final class Event {
    final String stream;
    final long version;
    final String type;

    /** When the node that appended it began to start. */
    final long writerSince;

    boolean isPoison;
    boolean isDiscarded;

    /** If it has one, it also has a redacted form. */
    @Nullable String subject;

    /** The last moments at which the database had its effect, and at which it had a row. */
    long appliedUntil = -1;

    long parkedUntil = -1;

    /** Whether a row was stored since the event last took effect. */
    boolean isParkedAnew;

    /** Whether a node has stored a row after it had lost the event's instance. */
    boolean isParkedByFormerOwner;

    /** How often the handler has thrown at it. */
    int failures;

    Event(String stream, long version, String type, long writerSince) {
      this.stream = stream;
      this.version = version;
      this.type = type;
      this.writerSince = writerSince;
    }

    @Override
    public String toString() {
      return "%s@%s (%s)".formatted(stream, version, type);
    }
  }

  final ModelKeys keys;
  private final World world;
  private final PlantedBug bug;
  private final List<Event> entries = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final Map<String, List<Event>> streams = new HashMap<>();
  private final List<Runnable> idleReaders = new ArrayList<>();

  /** Whether readers that are behind cannot advance. */
  boolean isStuck;

  /** When a rollback was last accepted. */
  long acceptedAt = -1;

  ModelLog(World world, PlantedBug bug) {
    this.world = world;
    this.bug = bug;
    this.keys = new ModelKeys(world, bug);
  }

  List<Event> events() {
    return events;
  }

  List<Event> stream(String id) {
    return streams.computeIfAbsent(id, added -> new ArrayList<>());
  }

  Event event(String stream, long version) {
    return stream(stream).get((int) version - 1);
  }

  /** Whether the event must take effect. */
  boolean isRequired(Event event) {
    return !event.isDiscarded
        && (event.type.equals(OLD) || (event.type.equals(NEW) && acceptedAt < event.writerSince));
  }

  Event append(String stream, String type, long writerSince) {
    Event event = new Event(stream, stream(stream).size() + 1L, type, writerSince);
    stream(stream).add(event);
    events.add(event);
    add(event);
    return event;
  }

  /** Logs an event, perhaps again. */
  void add(Event event) {
    entries.add(event);
    world.trace(() -> "logs %s at %s".formatted(event, entries.size()));
    List<Runnable> woken = List.copyOf(idleReaders);
    idleReaders.clear();
    woken.forEach(Runnable::run);
  }

  /** The timestamp is the position in the log. */
  private StreamDomainEvent<?> decoded(
      World.Machine machine, Event event, long position, boolean isNewBuild) {
    String subject = event.subject;
    boolean hasName = subject != null && keys.decrypts(machine, subject);
    boolean looksClear = hasName && !(bug == PlantedBug.KEEPS_DECRYPTED_EVENTS && position > 0);
    EventMetadata metadata =
        subject == null || looksClear
            ? EventMetadata.empty()
            : EventMetadata.empty().with(EventMetadata.REDACTED, subject);
    Object payload =
        event.type.equals(OLD) || (event.type.equals(NEW) && isNewBuild)
            ? new Wanted(hasName)
            : "other";
    return new StreamDomainEvent<>(
        "id",
        event.stream,
        event.type,
        event.version,
        position,
        payload,
        metadata,
        Set.of(),
        null,
        subject);
  }

  /** An event that was read again from its stream has its position only in its offset. */
  static long position(FeedEvent given) {
    int slice = FeedFilter.sliceOf(given.event().streamId());
    return given.event().timestamp() > 0
        ? given.event().timestamp()
        : position(InstanceSlices.within(given.offset(), new SliceRange(slice, slice))) - 1;
  }

  static long position(FeedOffset offset) {
    return FeedPosition.of(offset).positionInSingleLog().orElseThrow();
  }

  /** The events of some slices that a reader at an offset has passed. */
  List<Event> before(FeedOffset offset, SliceRange slices) {
    List<Event> passed = new ArrayList<>();
    for (String stream : streams.keySet()) {
      int slice = FeedFilter.sliceOf(stream);
      if (slice >= slices.min() && slice <= slices.max()) {
        long next = position(InstanceSlices.within(offset, new SliceRange(slice, slice)));
        entries.stream()
            .limit(Math.max(0, next - 1))
            .filter(event -> event.stream.equals(stream))
            .forEach(passed::add);
      }
    }
    return passed;
  }

  /** The events that a reader gets from some entries of the log. */
  private List<List<Delivery>> read(
      World.Machine machine,
      FeedFilter filter,
      FeedOffset from,
      int first,
      int end,
      boolean isNewBuild) {
    List<List<Delivery>> found = new ArrayList<>();
    for (int i = first; i < end; i++) {
      Event event = entries.get(i);
      FeedPosition after = FeedPosition.inSingleLog(i + 2L);
      int slice = FeedFilter.sliceOf(event.stream);
      if (filter.includes(event.stream, event.type, Set.of())
          && position(InstanceSlices.within(from, new SliceRange(slice, slice)))
              < position(after)) {
        FeedOffset offset =
            FeedPosition.of(from)
                .merged()
                .map(all -> all.map(place -> position(place) > position(after) ? place : after))
                .orElse(after);
        found.add(
            List.of(
                new Delivery.Given(
                    new FeedEvent(decoded(machine, event, i + 1L, isNewBuild), offset, true))));
      }
    }
    return found;
  }

  FeedReader reader(World.Machine machine, boolean isNewBuild) {
    return new FeedReader() {
      @Override
      public Runnable follow(
          FeedFilter filter,
          FeedOffset from,
          int maxEvents,
          EventSelector sieve,
          Follower follower) {
        Reading reading =
            new Reading(
                machine,
                (first, end) -> read(machine, filter, from, first, end, isNewBuild),
                maxEvents,
                sieve,
                follower);
        reading.next();
        return () -> reading.isClosed = true;
      }

      @Override
      public CompletionStage<Void> scan(
          FeedFilter filter,
          FeedOffset from,
          Function<List<Delivery>, CompletionStage<Boolean>> reader) {
        int missed = bug == PlantedBug.SCANS_SHORT ? 1 : 0;
        AtomicBoolean goesOn = new AtomicBoolean(true);
        return machine
            .request(() -> read(machine, filter, from, 0, entries.size() - missed, isNewBuild))
            .thenCompose(found ->
                isStuck && !found.isEmpty()
                    ? failedFuture(new IllegalStateException(STALL))
                    : Stages.oneByOne(
                        found,
                        event ->
                            goesOn.get()
                                ? reader.apply(event).thenAccept(goesOn::set)
                                : completedFuture(null)));
      }
    };
  }

  private final class Reading {
    private final World.Machine machine;
    private final BiFunction<Integer, Integer, List<List<Delivery>>> read;
    private final int maxEvents;
    private final FeedReader.EventSelector sieve;
    private final FeedReader.Follower follower;
    private int next;
    private boolean isClosed;

    Reading(
        World.Machine machine,
        BiFunction<Integer, Integer, List<List<Delivery>>> read,
        int maxEvents,
        FeedReader.EventSelector sieve,
        FeedReader.Follower follower) {
      this.machine = machine;
      this.read = read;
      this.maxEvents = maxEvents == EventHandling.ONE_BY_ONE ? Integer.MAX_VALUE : maxEvents;
      this.sieve = sieve;
      this.follower = follower;
    }

    void next() {
      if (isClosed) {
        return;
      } else if (next == entries.size()) {
        idleReaders.add(() -> machine.execute(this::next));
        return;
      } else if (isStuck) {
        if (bug != PlantedBug.MISSES_STALL) {
          follower.waits(STALL, Duration.ofSeconds(1));
        }
        machine.later(1_000, this::next);
        return;
      }
      machine
          .request(() -> {
            int first = next;
            next = entries.size();
            return read.apply(first, next);
          })
          .thenCompose(
              found -> found.isEmpty() ? completedFuture(Optional.of(found)) : sieve.select(found))
          .thenCompose(sifted ->
              sifted.isEmpty()
                  ? completedFuture(false)
                  : deliver(sifted.get()).thenApply(done -> true))
          .whenComplete((goesOn, failure) -> {
            if (failure == null && goesOn) {
              next();
            } else if (bug != PlantedBug.MISSES_END_OF_FEED) {
              follower.ended(Optional.ofNullable(failure));
            }
          });
    }

    private CompletionStage<?> deliver(List<List<Delivery>> left) {
      if (left.isEmpty() || isClosed) {
        return completedFuture(null);
      }
      int size = Math.min(maxEvents, left.size());
      return follower
          .deliver(left.subList(0, size).stream().flatMap(List::stream).toList())
          .thenCompose(done -> deliver(left.subList(size, left.size())).thenApply(rest -> true));
    }
  }

  /** The few methods of the event store that subscriptions call. */
  EventStore store(World.Machine machine, boolean isNewBuild) {
    return (EventStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {EventStore.class, StoreInternals.class},
            (self, method, values) ->
                switch (method.getName()) {
                  case "knownTypes" ->
                      isNewBuild ? Map.of(OLD, 1, OTHER, 1, NEW, 1) : Map.of(OLD, 1, OTHER, 1);
                  case "typeChanges" -> List.of();
                  case "readsActors" -> false;
                  case "blindSpot" -> completedFuture(Optional.empty());
                  case "getStreamVersion" ->
                      machine.request(() -> (long) stream((String) values[0]).size());
                  case "findOffset" ->
                      completedFuture(
                          values[0].equals(FeedOffset.now())
                              ? FeedPosition.inSingleLog(entries.size() + 1L)
                              : values[0]);
                  case "readStream" ->
                      machine.request(() ->
                          readStream(
                              machine,
                              (String) values[0],
                              (ReadStreamOptions) values[1],
                              isNewBuild));
                  default -> throw new AssertionError(method);
                });
  }

  private ReadStreamResult readStream(
      World.Machine machine, String stream, ReadStreamOptions options, boolean isNewBuild) {
    Event event = event(stream, options.fromVersion());
    Set<String> types = options.query().items().get(0).types();
    return new ReadStreamResult(
        types.isEmpty() || types.contains(event.type)
            ? List.of(decoded(machine, event, 0, isNewBuild))
            : List.of(),
        OptionalLong.empty(),
        new StreamInfo(stream, stream(stream).size(), 1, false, StreamMetadata.none(), 0),
        event.version);
  }
}
