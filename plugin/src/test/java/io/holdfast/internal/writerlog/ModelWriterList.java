// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.search.Model;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Some writers that register and retire, and a reader of their list, over three replicas.
 *
 * <p>A conditional update is decided at one moment. Its commit reaches two replicas before it is
 * answered; if it gets no answer, it may never be decided, or later, and its commit reaches any
 * replica or none. The next conditional update, of whomever, first brings what is decided to the
 * two replicas that it uses. Plain reads merge what two replicas have, and repair what they select.
 */
final class ModelWriterList implements Model {
  enum Bug {
    NONE,
    /** The reader that looks for ends selects nothing else. */
    ENDS_READ_IN_PART,
    /** A writer enters candidates that have not seen all lower numbers taken by others. */
    CANDIDATES_OF_ANY_NUMBER
  }

  /** The two cells of an entry that matter. */
  private record Cells(@Nullable UUID id, @Nullable Long end) {
    Cells mergedWith(Cells other) {
      return new Cells(id == null ? other.id : id, end == null ? other.end : end);
    }

    @Override
    public String toString() {
      return (id == null ? null : id.getLeastSignificantBits()) + " to " + end;
    }
  }

  /** A change that is decided, and has not reached all replicas. */
  private record Commit(long number, Cells cells, TreeSet<Integer> remaining) {}

  private final class Request {
    final String label;
    final boolean conditional;
    final Function<int[], Object> effect;
    final CompletableFuture<Object> answer = new CompletableFuture<>();

    Request(String label, boolean conditional, Function<int[], Object> effect) {
      this.label = label;
      this.conditional = conditional;
      this.effect = effect;
    }

    void succeed(int[] pair) {
      requests.remove(this);
      if (conditional) {
        commits.forEach(commit -> List.of(pair[0], pair[1]).forEach(r -> reach(commit, r)));
      }
      Object result = effect.apply(pair);
      commits.removeIf(commit -> commit.remaining.isEmpty());
      answer.complete(result);
    }

    /** Without an answer, and without a commit for now. */
    void decide() {
      Object ignored = effect.apply(new int[0]);
      commits.removeIf(commit -> commit.remaining.isEmpty());
    }

    void lose() {
      losses--;
      requests.remove(this);
      orphans.add(this);
      answer.completeExceptionally(new StorageException("no answer", Effect.UNKNOWN));
    }
  }

  private final class Actor {
    final UUID id;
    final View view;
    final WriterRegistration registration;

    @Nullable CompletableFuture<Long> number;
    @Nullable CompletableFuture<Void> retired;

    Actor(int index) {
      this.id = new UUID(0, index + 1L);
      this.view = new View(index + 1);
      this.registration = new WriterRegistration(view, id, view.clocks());
    }

    boolean isRegistered() {
      return number != null && number.isDone() && !number.isCompletedExceptionally();
    }

    boolean isRetired() {
      return retired != null && retired.isDone() && !retired.isCompletedExceptionally();
    }

    void addChoices(List<Choice> choices) {
      if (number == null) {
        choices.add(new Choice(() -> id.getLeastSignificantBits() + " registers", this::register));
      }
      if (isRegistered() && retired == null) {
        choices.add(new Choice(() -> id.getLeastSignificantBits() + " retires", this::retire));
      }
    }

    private void register() {

      number = registration.number().toCompletableFuture();
    }

    private void retire() {
      retired = registration.retire(END, () -> completedFuture(false)).toCompletableFuture();
    }

    @Override
    public String toString() {
      CompletableFuture<Long> known = number;
      String end = retired == null ? "" : isRetired() ? " retired" : " retires";
      return (known != null)
          + (known != null && isRegistered() ? " number " + known.join() : "")
          + (view.hasLostANumber && !isRegistered() ? " with rivals" : "")
          + end;
    }
  }

  private static final long END = 5;
  private static final int[][] PAIRS = {{0, 1}, {0, 2}, {1, 2}};

  private final Bug bug;
  private final Map<Long, TreeSet<UUID>> candidates = new TreeMap<>();
  private final List<Actor> actors = new ArrayList<>();
  private final TreeMap<Long, Cells> decided = new TreeMap<>();
  private final List<TreeMap<Long, Cells>> replicas = new ArrayList<>();
  private final List<Commit> commits = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<Request> orphans = new ArrayList<>();

  /** The entries that the reader has seen. */
  private final List<RegisteredWriter> seen = new ArrayList<>();

  private int looks;
  private int losses;

  /**
   * @param losses how many conditional updates may get no answer
   */
  ModelWriterList(int writers, int looks, int losses, Bug bug) {
    this.losses = losses;
    this.looks = looks;
    this.bug = bug;
    for (int i = 0; i < 3; i++) {
      replicas.add(new TreeMap<>());
    }
    for (int i = 0; i < writers; i++) {
      actors.add(new Actor(i));
    }
  }

  @Override
  public List<Choice> choices() {
    List<Choice> choices = new ArrayList<>();
    for (Request request : List.copyOf(requests)) {
      for (int[] pair : PAIRS) {
        choices.add(new Choice(() -> request.label + on(pair), () -> request.succeed(pair)));
      }
      if (request.conditional && losses > 0) {
        choices.add(new Choice(() -> request.label + ": no answer", request::lose));
      }
    }
    for (Request orphan : List.copyOf(orphans)) {
      choices.add(
          new Choice(
              () -> "decided late: " + orphan.label,
              () -> {
                orphans.remove(orphan);
                orphan.decide();
              }));
    }
    for (Commit commit : List.copyOf(commits)) {
      for (int replica : commit.remaining) {
        choices.add(
            new Choice(
                () -> "commit of " + commit.number + " reaches " + "ABC".charAt(replica),
                () -> {
                  reach(commit, replica);
                  commits.removeIf(one -> one.remaining.isEmpty());
                }));
      }
    }
    actors.forEach(actor -> actor.addChoices(choices));
    if (looks > 0) {
      for (int[] pair : PAIRS) {
        choices.add(new Choice(() -> "a reader lists" + on(pair), () -> list(pair)));
        if (bug == Bug.ENDS_READ_IN_PART) {
          choices.add(
              new Choice(() -> "a reader looks for ends" + on(pair), () -> lookForEnds(pair)));
        }
      }
    }
    return choices;
  }

  private static String on(int[] pair) {
    return " @" + "ABC".charAt(pair[0]) + "ABC".charAt(pair[1]);
  }

  private static void put(Map<Long, Cells> replica, long number, Cells cells) {
    replica.merge(number, cells, Cells::mergedWith);
  }

  private void reach(Commit commit, int replica) {
    if (commit.remaining.remove(replica)) {
      put(replicas.get(replica), commit.number, commit.cells);
    }
  }

  private Map<Long, Cells> merged(int[] pair) {
    TreeMap<Long, Cells> merged = new TreeMap<>(replicas.get(pair[0]));
    replicas.get(pair[1]).forEach((number, cells) -> put(merged, number, cells));
    return merged;
  }

  private static List<RegisteredWriter> entries(Map<Long, Cells> rows, long from) {
    List<RegisteredWriter> found = new ArrayList<>();
    Cells cells = rows.get(from);
    while (cells != null && cells.id != null) {
      Long end = cells.end;
      found.add(
          new RegisteredWriter(
              from + found.size(),
              cells.id,
              Instant.EPOCH,
              end == null ? OptionalLong.empty() : OptionalLong.of(end)));
      cells = rows.get(from + found.size());
    }
    return found;
  }

  private List<RegisteredWriter> read(int[] pair, long from) {
    Map<Long, Cells> merged = merged(pair);
    for (int replica : pair) {
      merged.forEach((number, cells) -> put(replicas.get(replica), number, cells));
    }
    return entries(merged, from);
  }

  private void list(int[] pair) {
    looks--;
    List<RegisteredWriter> now = read(pair, RegisteredWriter.FIRST_NUMBER);
    for (int i = 0; i < seen.size(); i++) {
      RegisteredWriter before = seen.get(i);
      if (i >= now.size()
          || !now.get(i).id().equals(before.id())
          || (before.end().isPresent() && !now.get(i).end().equals(before.end()))) {
        throw new Violation("a reader saw " + seen + ", and then " + now);
      }
    }
    seen.clear();
    seen.addAll(now);
  }

  private void lookForEnds(int[] pair) {
    looks--;
    Map<Long, Cells> merged = merged(pair);
    for (int replica : pair) {
      merged.forEach(
          (number, cells) -> put(replicas.get(replica), number, new Cells(null, cells.end)));
    }
    for (RegisteredWriter writer : entries(merged, RegisteredWriter.FIRST_NUMBER)) {
      int index = (int) (writer.number() - RegisteredWriter.FIRST_NUMBER);
      if (index == seen.size()) {
        seen.add(writer);
      }
    }
  }

  @Override
  public void take(Choice choice) {
    choice.action().run();
  }

  @Override
  public void check() {
    if (decided.values().stream().map(Cells::id).distinct().count() < decided.size()) {
      throw new Violation("a writer is listed twice: " + decided);
    }
    for (int[] pair : PAIRS) {
      List<RegisteredWriter> entries = entries(merged(pair), RegisteredWriter.FIRST_NUMBER);
      for (Actor actor : actors) {
        if (actor.isRegistered()) {
          Optional<RegisteredWriter> entry =
              entries.stream().filter(one -> one.id().equals(actor.id)).findFirst();
          if (entry.isEmpty() || (actor.isRetired() && entry.get().end().isEmpty())) {
            throw new Violation(
                "writer "
                    + actor.id
                    + " ("
                    + actor
                    + ") is shown by"
                    + on(pair)
                    + " as "
                    + entries);
          }
        }
      }
    }
  }

  @Override
  public String labelAmongTwins(Choice choice) {
    return choice.label().get().replaceAll("( @| reaches )[ABC]+", "");
  }

  @Override
  public String describe() {
    StringBuilder state = new StringBuilder();
    state
        .append(decided)
        .append(actors)
        .append(seen)
        .append(looks)
        .append(losses)
        .append(candidates);
    // The replicas' order makes no difference.
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      int replica = i;
      parts.add(
          replicas.get(i)
              + commits.stream()
                  .filter(commit -> commit.remaining.contains(replica))
                  .map(commit -> commit.number + ":" + commit.cells)
                  .sorted()
                  .toList()
                  .toString());
    }
    parts.stream().sorted().forEach(state::append);
    requests.stream().map(request -> request.label).sorted().forEach(state::append);
    state.append('|');
    orphans.stream().map(orphan -> orphan.label).sorted().forEach(state::append);
    return state.toString();
  }

  /** Decides a change, and brings it to two replicas, or to none if the pair is empty. */
  private void commit(long number, Cells cells, int[] pair) {
    put(decided, number, cells);
    Commit commit = new Commit(number, cells, new TreeSet<>(List.of(0, 1, 2)));
    for (int replica : pair) {
      reach(commit, replica);
    }
    commits.add(commit);
  }

  private final class View implements LoneWriterStorage {
    private final int writer;
    private long nanos;

    /** These tell whether the writer waits for further candidates. */
    private boolean hasLostANumber;

    private int seenCandidates;

    View(int writer) {
      this.writer = writer;
    }

    @SuppressWarnings("unchecked")
    private <T> CompletionStage<T> request(
        String label, boolean conditional, Function<int[], Object> effect) {
      Request request = new Request(label, conditional, effect);
      requests.add(request);
      return (CompletionStage<T>) request.answer;
    }

    @Override
    public CompletionStage<UUID> enter(UUID writer, long number, Instant now) {
      return request(
          writer.getLeastSignificantBits() + " enters " + number,
          true,
          pair -> {
            Cells there = decided.get(number);
            if (there == null) {
              commit(number, new Cells(writer, null), pair);
              return writer;
            }
            UUID holder = there.id == null ? writer : there.id;
            hasLostANumber |= isAnswered(pair) && !holder.equals(writer);
            return holder;
          });
    }

    @Override
    public CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now) {
      return request(
          writer.getLeastSignificantBits() + " ends " + number,
          false,
          pair -> {
            Cells there = decided.get(number);
            boolean mine = there != null && writer.equals(there.id);
            if (there != null && mine && there.end == null) {
              commit(number, new Cells(null, end), pair);
            }
            return mine;
          });
    }

    @Override
    public CompletionStage<List<RegisteredWriter>> readWriters(long from) {
      return request(writer + " lists from " + from, false, pair -> read(pair, from));
    }

    @Override
    public CompletionStage<Void> propose(UUID writer, long number, Instant now) {
      candidates.computeIfAbsent(place(number), first -> new TreeSet<>()).add(writer);
      seenCandidates = 0;
      return completedFuture(null);
    }

    private boolean isAnswered(int[] pair) {
      return pair.length > 0;
    }

    private long place(long number) {
      return bug == Bug.CANDIDATES_OF_ANY_NUMBER ? 0 : number;
    }

    @Override
    public CompletionStage<Optional<List<Candidate>>> readCandidates(long number) {
      return request(
          "%s reads the candidates for %s, having seen %s"
              .formatted(writer, number, seenCandidates),
          false,
          pair -> {
            if (!read(pair, number).isEmpty()) {
              hasLostANumber = true;
              return Optional.empty();
            }
            TreeSet<UUID> found = requireNonNull(candidates.get(place(number)));
            seenCandidates = found.size();
            return Optional.of(
                found.stream().map(id -> new Candidate(id, Instant.EPOCH, "", 0)).toList());
          });
    }

    @Override
    public CompletionStage<Boolean> enterAll(List<Candidate> all, long first) {
      return request(
          writer + " enters " + all.size() + " from " + first,
          true,
          pair -> {
            boolean isFree = decided.subMap(first, first + all.size()).isEmpty();
            for (int i = 0; isFree && i < all.size(); i++) {
              commit(first + i, new Cells(all.get(i).id(), null), pair);
            }
            hasLostANumber |= isAnswered(pair) && !isFree;
            return isFree;
          });
    }

    /** Each pause is longer than any candidate waits. */
    Clocks clocks() {
      return new Clocks(
          InstantSource.fixed(Instant.EPOCH),
          () -> nanos,
          time -> {
            nanos += Duration.ofHours(1).toNanos();
            return completedFuture(null);
          });
    }

    @Override
    public CompletionStage<Void> insertLogRow(UUID writer, LogRow row) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> recordUnlogged(LogEntry batch) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> readLogEnd(UUID writer) {
      throw new UnsupportedOperationException();
    }
  }
}
