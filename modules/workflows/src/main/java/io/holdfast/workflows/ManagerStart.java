// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a manager from acting on events before its start, which a reset of its subscription brings.
 * Thread-safe.
 *
 * <p>The stream {@code NAME.start|marks} has a {@link StartMark} for each set of event types that a
 * build has reacted to. So a function that was added later does not get earlier events either. A
 * build stores its mark before it handles anything. The mark's note follows one note per stream
 * that the {@link MarkSurvey} names, such as those with parked events.
 *
 * <p>A build may find the subscription reset, as after a restore that has lost its mark. The place
 * then says nothing, so its added functions get only events after the manager's last step.
 */
final class ManagerStart {
  private static final String MARK = "mark";
  private static final String TYPES = "types";
  private static final String ADDED = "addedType";
  private static final String OFFSET = "offset";
  private static final String UNTIL = "untilMillis";
  private static final String STREAM = "stream";
  private static final String PASSED = "passedStream";
  private static final String VERSION = "version";

  /**
   * @param firstMillis when the first mark was stored
   * @param addedMillis by input type, the start of a function that was added during a reset
   */
  record Marks(List<StartMark> newestFirst, long firstMillis, Map<String, Long> addedMillis) {
    boolean precedesFunction(StreamDomainEvent<?> event, Optional<String> inputType) {
      return inputType
          .map(addedMillis::get)
          .filter(added -> event.timestamp() <= added)
          .isPresent();
    }

    /** Whether a release that stores no marks may have written an event. */
    boolean predate(StreamDomainEvent<?> event) {
      return event.timestamp() < firstMillis;
    }

    /** Whether a deadline at this time was still waiting at each mark. */
    boolean areBefore(long timeMillis) {
      return newestFirst.stream().allMatch(mark -> mark.storedMillis < timeMillis);
    }
  }

  private final EventStore store;
  private final String streamId;
  private final List<String> types;
  private final Routing routing;
  private final Host host;
  private final Lanes oneAtATime;
  private volatile @Nullable Marks loaded;

  ManagerStart(ProcessManager<?, ?> manager, Routing routing, Host host) {
    this.routing = routing;
    this.store = routing.processes().store();
    this.streamId = routing.startType() + "|marks";
    this.types = manager.inputTypes();
    this.host = host;
    this.oneAtATime = new Lanes(1, host.executor());
  }

  /** The events that are before no mark. */
  CompletionStage<List<FeedEvent>> withoutEarlier(Marks marks, List<FeedEvent> events) {
    List<FeedEvent> kept = new ArrayList<>(events);
    return oneAtATime.run(
        streamId,
        () ->
            Loop.each(marks.newestFirst(), mark -> mark.removeEarlier(kept, host, routing.filter()))
                .thenApply(done -> kept));
  }

  /** Stores this build's mark if it is missing. No event is to blame for a failure. */
  CompletionStage<Marks> marks() {
    return loadedOr(() -> oneAtATime.run(streamId, () -> loadedOr(this::load)))
        .exceptionally(
            failure -> {
              Throwable cause = StageFailures.unwrap(failure);
              throw new UnavailableException(
                  streamId,
                  "the manager's start cannot be read from or stored in stream '%s': %s"
                      .formatted(streamId, cause.getMessage()),
                  cause);
            });
  }

  private CompletionStage<Marks> loadedOr(Supplier<CompletionStage<Marks>> load) {
    Marks known = loaded;
    return known == null ? load.get() : completedFuture(known);
  }

  private CompletionStage<Marks> load() {
    return Reads.all(store, streamId, ReadStreamOptions.all())
        .thenCompose(
            notes -> {
              List<List<?>> builds = notes.stream().flatMap(ManagerStart::typesIn).toList();
              if (!builds.contains(types)) {
                return storeMark(addedTo(builds)).thenCompose(stored -> load());
              }
              Marks marks = parse(notes);
              loaded = marks;
              return completedFuture(marks);
            });
  }

  private static Stream<List<?>> typesIn(StreamDomainEvent<?> note) {
    return note.metadata().entries().get(TYPES) instanceof List<?> list
        ? Stream.of(list)
        : Stream.of();
  }

  /** None if a type is also gone, because a class may then only have been renamed. */
  private List<String> addedTo(List<List<?>> builds) {
    return builds.isEmpty() || !types.containsAll(builds.get(builds.size() - 1))
        ? List.of()
        : types.stream()
            .filter(type -> builds.stream().noneMatch(it -> it.contains(type)))
            .toList();
  }

  private static Marks parse(List<StreamDomainEvent<?>> notes) {
    List<StartMark> marks = new ArrayList<>();
    Map<Optional<String>, Map<String, Long>> owedByMark = new HashMap<>();
    Map<Optional<String>, Map<String, StartMark.Passed>> passedByMark = new HashMap<>();
    Map<String, Long> added = new HashMap<>();
    for (StreamDomainEvent<?> note : notes) {
      var owed = owedByMark.computeIfAbsent(Notes.string(note, MARK), id -> new HashMap<>());
      var passed = passedByMark.computeIfAbsent(Notes.string(note, MARK), id -> new HashMap<>());
      long version = Notes.number(note, VERSION).orElse(0L);
      long until = Notes.number(note, UNTIL).orElse(Long.MAX_VALUE);
      Notes.string(note, ADDED).ifPresent(type -> added.putIfAbsent(type, until));
      Notes.string(note, STREAM).ifPresent(stream -> owed.put(stream, version));
      Notes.string(note, PASSED)
          .ifPresent(stream -> passed.put(stream, new StartMark.Passed(version, until)));
      Notes.string(note, OFFSET)
          .ifPresent(
              place ->
                  marks.add(
                      0,
                      new StartMark(
                          FeedOffset.parse(place), note.timestamp(), until, owed, passed)));
    }
    return new Marks(marks, notes.get(0).timestamp(), added);
  }

  private CompletionStage<?> storeMark(List<String> added) {
    return host.position()
        .thenCompose(
            place ->
                noteAddedIfReset(added, place.orElse(FeedOffset.beginning()))
                    .thenCompose(noted -> storeAt(place)));
  }

  /** The subscription has been reset if the first mark, and steps, are ahead of it. */
  private CompletionStage<Boolean> noteAddedIfReset(List<String> added, FeedOffset place) {
    if (added.isEmpty()) {
      return completedFuture(true);
    }
    return latestAhead(FeedFilter.all().entityType(routing.startType()), place, 1)
        .thenCompose(
            mark ->
                mark.isEmpty()
                    ? completedFuture(mark)
                    : latestAhead(routing.processes().filter(), place, Long.MAX_VALUE))
        .thenCompose(
            step ->
                Loop.allPass(
                    step.isEmpty() ? List.<String>of() : added,
                    type -> append(Map.of(ADDED, type, UNTIL, step.orElseThrow()))));
  }

  private CompletionStage<Optional<Long>> latestAhead(
      FeedFilter filter, FeedOffset place, long maxVersion) {
    LongSummaryStatistics times = new LongSummaryStatistics();
    return host.scan(
            filter,
            place,
            (stream, version, timestamp) -> {
              if (version <= maxVersion) {
                times.accept(timestamp);
              }
            })
        .thenApply(end -> times.getCount() == 0 ? Optional.empty() : Optional.of(times.getMax()));
  }

  /** The first note is an event after the place, so the survey always finds a time. */
  private CompletionStage<Boolean> storeAt(Optional<FeedOffset> position) {
    if (position.isEmpty()) {
      return append(Map.of(TYPES, types));
    }
    FeedOffset place = position.get();
    String id = UUID.randomUUID().toString(); // Several nodes may store marks at once.
    return append(Map.of(MARK, id))
        .thenCompose(begun -> MarkSurvey.of(place, routing.filter(), host))
        .thenCompose(survey -> appendAll(notesOf(id, place, survey)));
  }

  private List<Map<String, ?>> notesOf(String id, FeedOffset place, MarkSurvey survey) {
    List<Map<String, ?>> notes = new ArrayList<>();
    survey.owed.forEach(
        (stream, first) -> notes.add(Map.of(MARK, id, STREAM, stream, VERSION, first)));
    survey.passed.forEach(
        (stream, last) ->
            notes.add(
                Map.of(MARK, id, PASSED, stream, VERSION, last.version(), UNTIL, last.millis())));
    notes.add(Map.of(MARK, id, TYPES, types, OFFSET, place.toString(), UNTIL, survey.untilMillis));
    return notes;
  }

  private CompletionStage<Boolean> appendAll(List<Map<String, ?>> notes) {
    List<NewEvent<?>> events = notes.stream().<NewEvent<?>>map(Notes::of).toList();
    return Appends.inBatches(store, streamId, events, () -> {}).thenApply(stored -> true);
  }

  private CompletionStage<Boolean> append(Map<String, ?> entries) {
    return Notes.append(store, streamId, Notes.of(entries)).thenApply(stored -> true);
  }
}
