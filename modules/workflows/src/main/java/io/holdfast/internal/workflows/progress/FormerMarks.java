// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.Appends;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Lanes;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stream {@code NAME.start|marks}, in which release a2bd545d stored a {@link FormerMark}
 * for each set of input types. They keep out earlier events if the {@link ProgressLog} has no
 * position, as in a backup of that release. Thread-safe.
 *
 * <p>The stream's first memo tells that release, and this one, since when timed messages get
 * answers.
 */
public final class FormerMarks {
  private static final String MARK = "mark";
  private static final String TYPES = "types";
  private static final String ADDED = "addedType";
  private static final String OFFSET = "offset";
  private static final String UNTIL = "untilMillis";
  private static final String STREAM = "stream";
  private static final String PASSED = "passedStream";
  private static final String VERSION = "version";

  /** An offset with the id of no store. */
  private static final String IN_NO_FEED = "0000000000000000:" + FeedOffset.beginning();

  /**
   * The content of the stream.
   *
   * @param firstVersion rises if an operator deletes the stream, to let the manager act on its past
   * @param firstMillis when the first memo was stored
   * @param builds the input types of each build of release a2bd545d
   * @param addedMillis by input type, the start of a function that was added during a reset
   */
  public record Marks(
      List<FormerMark> newestFirst,
      long firstVersion,
      long firstMillis,
      List<List<?>> builds,
      Map<String, Long> addedMillis) {
    /** Release 186bd455 stored no answers for timed messages. */
    public boolean hasFiredUnseen(StreamDomainEvent<?> envelope) {
      return predate(envelope)
          && envelope.payload() instanceof ProcessDeadlineSet set
          && set.dueMillis() < firstMillis;
    }

    public boolean precedesFunction(StreamDomainEvent<?> event, Optional<String> inputType) {
      return inputType
          .map(addedMillis::get)
          .filter(added -> event.timestamp() <= added)
          .isPresent();
    }

    /** Whether a release that stores no marks may have written an event. */
    public boolean predate(StreamDomainEvent<?> event) {
      return event.timestamp() < firstMillis;
    }

    /** Whether a deadline at this time was still waiting at each mark. */
    public boolean areBefore(long timeMillis) {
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

  public FormerMarks(Definition<?, ?> definition, Routing routing, Host host) {
    this.routing = routing;
    this.store = routing.processes().store();
    this.streamId = streamOf(definition.storedName());
    this.types = definition.inputTypes();
    this.host = host;
    this.oneAtATime = new Lanes(1, host.executor());
  }

  static String streamOf(String name) {
    return name + ".start|marks";
  }

  /** Enough for {@link Marks#hasFiredUnseen}. Stores nothing. */
  public static CompletionStage<Marks> readFirst(EventStore store, String name) {
    return store
        .readStream(streamOf(name), ReadStreamOptions.all().limit(1))
        .thenApply(page ->
            page.events().isEmpty()
                ? new Marks(List.of(), 0, 0, List.of(), Map.of())
                : parse(page.events()));
  }

  /** The events that are before no mark. */
  public CompletionStage<List<FeedEvent>> withoutEarlier(Marks marks, List<FeedEvent> events) {
    List<FeedEvent> kept = new ArrayList<>(events);
    return oneAtATime.run(
        streamId,
        () ->
            Loop.each(marks.newestFirst(), mark -> mark.removeEarlier(kept, host, routing.filter()))
                .thenApply(done -> kept));
  }

  CompletionStage<Marks> reload() {
    loaded = null;
    return marks();
  }

  /** Stores the first memo if it is missing. No event is to blame for a failure. */
  public CompletionStage<Marks> marks() {
    return loadedOr(() -> oneAtATime.run(streamId, () -> loadedOr(this::load)))
        .exceptionally(failure -> {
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
        .thenCompose(memos -> {
          if (memos.isEmpty()) {
            return append(List.of(Map.of())).thenCompose(stored -> load());
          }
          Marks marks = parse(memos);
          loaded = marks;
          return completedFuture(marks);
        });
  }

  private static Stream<List<?>> typesIn(StreamDomainEvent<?> memo) {
    return memo.metadata().entries().get(TYPES) instanceof List<?> list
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

  private static Marks parse(List<StreamDomainEvent<?>> memos) {
    List<FormerMark> marks = new ArrayList<>();
    Map<Optional<String>, Map<String, Long>> owedByMark = new HashMap<>();
    Map<Optional<String>, Map<String, FormerMark.Passed>> passedByMark = new HashMap<>();
    Map<String, Long> added = new HashMap<>();
    for (StreamDomainEvent<?> memo : memos) {
      var owed = owedByMark.computeIfAbsent(Memos.string(memo, MARK), id -> new HashMap<>());
      var passed = passedByMark.computeIfAbsent(Memos.string(memo, MARK), id -> new HashMap<>());
      long version = Memos.number(memo, VERSION).orElse(0L);
      long until = Memos.number(memo, UNTIL).orElse(Long.MAX_VALUE);
      Memos.string(memo, ADDED).ifPresent(type -> added.putIfAbsent(type, until));
      Memos.string(memo, STREAM).ifPresent(stream -> owed.put(stream, version));
      Memos.string(memo, PASSED)
          .ifPresent(stream -> passed.put(stream, new FormerMark.Passed(version, until)));
      Memos.string(memo, OFFSET)
          .ifPresent(place ->
              marks.add(
                  0,
                  new FormerMark(FeedOffset.parse(place), memo.timestamp(), until, owed, passed)));
    }
    List<List<?>> builds = memos.stream().flatMap(FormerMarks::typesIn).toList();
    return new Marks(marks, memos.get(0).version(), memos.get(0).timestamp(), builds, added);
  }

  /** Gives the functions that no build of that release had only the events after its last step. */
  CompletionStage<?> startAddedFunctions(Marks marks, long lastStepMillis) {
    return append(
            addedTo(marks.builds()).stream()
                .<Map<String, ?>>map(type -> Map.of(ADDED, type, UNTIL, lastStepMillis))
                .toList())
        .thenCompose(done -> reload());
  }

  /** Keeps out the events up to a time, except some. For a feed that lacks all stored positions. */
  CompletionStage<?> markByTime(long untilMillis, Collection<UnhandledEvents> owed) {
    String id = UUID.randomUUID().toString();
    List<Map<String, ?>> memos = new ArrayList<>();
    owed.forEach(
        it -> memos.add(Map.of(MARK, id, STREAM, it.streamId(), VERSION, it.fromVersion())));
    memos.add(Map.of(MARK, id, OFFSET, IN_NO_FEED, UNTIL, untilMillis));
    return append(memos).thenCompose(done -> reload());
  }

  private CompletionStage<Void> append(List<Map<String, ?>> memos) {
    return Appends.inBatches(
        store, streamId, memos.stream().<NewEvent<?>>map(Memos::of).toList(), () -> {});
  }
}
