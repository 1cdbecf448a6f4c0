// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a manager's processes for a tool that lacks the application's classes, such as the console.
 * Each call reads a bounded amount, writes nothing, and fails like a read of the store. Within the
 * application, use {@link Workflows#process} instead. Thread-safe.
 */
public final class ProcessReader {
  private static final int MAX_EVENTS = 1_000;
  private static final long MAX_BYTES = 1 << 20;
  private static final int ENTRIES_PER_SLOT = 500;
  private static final long BYTES_PER_SLOT = 256 << 10;
  private static final int MAX_ENTRIES = 1_000;
  private static final int PARALLEL_READS = 8;

  private static final Pattern OWN_STREAM =
      Pattern.compile(
          "[^|]+\\.((process|deadlines|inputs)\\|.*|progress\\|log|start\\|marks|key\\|(secret|[0-9a-f]{64}))",
          Pattern.DOTALL);

  private static final Comparator<DeadlineQueued> ORDER =
      Comparator.comparingLong(DeadlineQueued::dueMillis)
          .thenComparing(DeadlineQueued::processId)
          .thenComparingLong(DeadlineQueued::version);

  /** Reads the payload of one of this module's events. */
  @FunctionalInterface
  public interface Decoder {
    /** Empty if the payload cannot be read as this class. */
    Optional<? extends WorkflowEvent> decode(
        StreamDomainEvent<?> event, Class<? extends WorkflowEvent> type);
  }

  /**
   * A command or a deadline that is open, or was refused.
   *
   * @param version of the event that is the message
   * @param type its event type; empty if its process cannot be read
   * @param target empty if the process itself gets it
   * @param refusal the class of the exception, if it was refused
   * @param error the last of its failures. With encryption, it has no message of the application
   */
  public record Item(
      String processId,
      long version,
      String type,
      String target,
      Optional<Instant> due,
      Optional<String> refusal,
      int failures,
      Optional<String> error) {
    private Item after(Attempt last) {
      return new Item(
          processId, version, type, target, due, refusal, last.failures(), last.error());
    }
  }

  /**
   * One process.
   *
   * @param version of its stream; 0 if there is no such process
   * @param complete false if only its last events were read, or some could not be decoded
   */
  public record Summary(
      String streamId, long version, boolean ended, boolean complete, List<Item> messages) {}

  /**
   * Waiting deadlines, the earliest first.
   *
   * @param complete false if the manager has more deadlines than its pages list
   */
  public record Page(List<Item> deadlines, boolean hasMore, boolean complete) {}

  private record Attempt(int failures, Optional<String> error) {}

  private final EventStore store;
  private final String name;
  private final Decoder decoder;

  private ProcessReader(EventStore store, String name, Decoder decoder) {
    this.store = requireNonNull(store, "store");
    this.name = requireNonNull(name, "storedName");
    this.decoder = requireNonNull(decoder, "decoder");
  }

  /** A reader for the manager that is {@linkplain ProcessManager#storedAs stored as} a name. */
  public static ProcessReader of(EventStore store, String storedName, Decoder decoder) {
    return new ProcessReader(store, storedName, decoder);
  }

  /**
   * The stored name of the manager that a subscription drives; empty for any other subscription.
   */
  public static Optional<String> managerOf(String subscription) {
    return Optional.of(subscription)
        .filter(it -> it.endsWith(Routing.SUFFIX))
        .map(it -> it.substring(0, it.length() - Routing.SUFFIX.length()));
  }

  /** Whether an id has the form of the streams of process managers and {@link UniqueKeys}. */
  public static boolean isWorkflowStream(String streamId) {
    return OWN_STREAM.matcher(streamId).matches();
  }

  /** Reads the last 1,000 events of a process, and the failures of its deadlines. */
  public CompletionStage<Summary> process(String id) {
    return FormerMarks.readFirst(store, name)
        .thenCompose(marks -> read(id, marks))
        .thenCompose(
            found -> {
              boolean hasTimed = found.messages().stream().anyMatch(it -> it.due().isPresent());
              Entries own = new Entries(id::equals);
              return own.read(hasTimed ? List.of(TimingWheel.NEAR) : List.of())
                  .thenApply(
                      done ->
                          new Summary(
                              found.streamId(),
                              found.version(),
                              found.ended(),
                              found.complete(),
                              found.messages().stream().map(own::addTo).toList()));
            });
  }

  /**
   * Reads a range of the first 1,000 deadlines. Those that have just fired count for the range, but
   * are left out.
   */
  public CompletionStage<Page> deadlines(int skipped, int limit) {
    Entries all = new Entries(any -> true);
    Map<DeadlineQueued, Item> open = new ConcurrentSkipListMap<>(ORDER);
    return all.read(TimingWheel.RINGS)
        .thenCompose(done -> FormerMarks.readFirst(store, name))
        .thenCompose(
            marks ->
                inParallel(
                    all.attempts.keySet().stream().skip(skipped).limit(limit).toList(),
                    entry ->
                        describe(entry, marks)
                            .thenAccept(
                                found -> found.ifPresent(it -> open.put(entry, all.addTo(it))))))
        .thenApply(
            done ->
                new Page(
                    List.copyOf(open.values()),
                    all.attempts.size() > (long) skipped + limit,
                    all.isComplete));
  }

  private static <T> CompletionStage<Void> inParallel(
      List<T> items, Function<T, CompletionStage<?>> read) {
    Lanes reads = new Lanes(PARALLEL_READS, Runnable::run);
    return Loop.together(
        items, item -> reads.run("", () -> read.apply(item).thenApply(done -> true)));
  }

  /** Empty if the deadline is done. A process that cannot be read does not hide the others. */
  private CompletionStage<Optional<Item>> describe(DeadlineQueued entry, FormerMarks.Marks marks) {
    Optional<Item> unknown =
        Optional.of(
            new Item(
                entry.processId(),
                entry.version() - 1,
                "",
                "",
                Optional.of(Instant.ofEpochMilli(entry.dueMillis())),
                Optional.empty(),
                0,
                Optional.empty()));
    return read(entry.processId(), marks)
        .thenApply(
            process ->
                process.messages().stream()
                    .filter(it -> it.version() == entry.version() - 1 && it.refusal().isEmpty())
                    .findFirst()
                    .or(() -> unknown.filter(any -> !process.complete())))
        .exceptionallyCompose(
            failure ->
                StageFailures.isPermanent(failure)
                    ? completedFuture(unknown)
                    : failedFuture(failure));
  }

  private CompletionStage<Summary> read(String id, FormerMarks.Marks marks) {
    return store
        .readStream(
            name + Routing.SUFFIX + "|" + id,
            ReadStreamOptions.all().reversed().limit(MAX_EVENTS),
            MAX_BYTES)
        .thenApply(page -> fold(id, page, marks));
  }

  private Summary fold(String id, ReadStreamResult backwards, FormerMarks.Marks marks) {
    ProcessState<String> state = ProcessState.initial("", 1);
    Map<String, StoredMessage> messages = new LinkedHashMap<>();
    Map<String, String> refusals = new HashMap<>();
    boolean isComplete = backwards.continueFrom().isEmpty();
    List<StreamDomainEvent<?>> events = backwards.events();
    for (int i = events.size() - 1; i >= 0; i--) {
      StreamDomainEvent<?> event = events.get(i);
      Optional<WorkflowEvent> known = decode(event);
      isComplete &= known.isPresent() || classOf(event).isEmpty();
      if (known.isPresent()) {
        state = state.after(known.get());
        var decoded =
            new StreamDomainEvent<>(
                event.id(),
                event.streamId(),
                event.type(),
                event.version(),
                event.timestamp(),
                known.get(),
                event.metadata());
        var message =
            new StoredMessage(
                id,
                decoded,
                events.subList(i + 1, Math.min(i + 2, events.size())),
                /* failedAt= */ 0);
        StoredMessage.idIn(known.get()).ifPresent(it -> messages.putIfAbsent(it, message));
        if (known.get() instanceof ProcessCommandAnswered answer) {
          Memos.string(event, Refusals.EXCEPTION).ifPresent(it -> refusals.put(answer.id(), it));
        }
      }
    }
    List<Item> items = new ArrayList<>();
    for (StoredMessage it : messages.values()) {
      Optional<String> refusal = Optional.ofNullable(refusals.get(it.id()));
      if (refusal.isPresent()
          || (state.isToCome(it.id())
              && !it.isWaitingInput()
              && !marks.hasFiredUnseen(it.envelope()))) {
        items.add(
            new Item(
                id,
                it.envelope().version() - 1,
                it.parts().isEmpty() ? "" : it.event().type(),
                it.target().orElse(""),
                it.due(),
                refusal,
                0,
                Optional.empty()));
      }
    }
    return new Summary(
        backwards.stream().streamId(),
        backwards.currentVersion(),
        state.phase() == ProcessState.Phase.ENDED,
        isComplete,
        items);
  }

  private static Optional<Class<?>> classOf(StreamDomainEvent<?> event) {
    return Stream.of(WorkflowEvent.class.getPermittedSubclasses())
        .filter(it -> it.getSimpleName().equals(event.type()))
        .findFirst();
  }

  private Optional<WorkflowEvent> decode(StreamDomainEvent<?> event) {
    return classOf(event)
        .flatMap(type -> decoder.decode(event, type.asSubclass(WorkflowEvent.class)));
  }

  /** The first entries of each slot of the {@link TimingWheel}, each with its latest attempt. */
  private final class Entries {
    final NavigableMap<DeadlineQueued, Attempt> attempts = new TreeMap<>(ORDER);
    boolean isComplete = true;
    private final Predicate<String> isWantedProcess;

    Entries(Predicate<String> isWantedProcess) {
      this.isWantedProcess = isWantedProcess;
    }

    CompletionStage<Void> read(List<TimingWheel.Ring> rings) {
      TimingWheel wheel = new TimingWheel(name, store, InstantSource.system(), slot -> {});
      return inParallel(
          rings.stream().flatMap(ring -> wheel.streamIds(ring).stream()).toList(),
          slot ->
              store
                  .readStream(slot, ReadStreamOptions.all().limit(ENTRIES_PER_SLOT), BYTES_PER_SLOT)
                  .thenAccept(this::add));
    }

    private synchronized void add(ReadStreamResult slot) {
      isComplete &= slot.continueFrom().isEmpty();
      for (StreamDomainEvent<?> event : slot.events()) {
        if (!(decode(event).orElse(null) instanceof DeadlineQueued entry)) {
          isComplete = false;
        } else if (isWantedProcess.test(entry.processId())) {
          attempts.merge(
              entry,
              new Attempt(entry.failures(), Memos.string(event, TimingWheel.ERROR)),
              (a, b) -> a.failures() >= b.failures() ? a : b);
        }
        if (attempts.size() > MAX_ENTRIES) {
          attempts.pollLastEntry();
          isComplete = false;
        }
      }
    }

    Item addTo(Item item) {
      return item.due()
          .map(
              due ->
                  attempts.get(
                      new DeadlineQueued(
                          item.processId(), item.version() + 1, due.toEpochMilli(), 0, 0)))
          .map(item::after)
          .orElse(item);
    }
  }
}
