// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Admission;
import io.holdfast.internal.attempt.AttemptSender;
import io.holdfast.internal.attempt.InheritedTerms;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.attempt.Ticket;
import io.holdfast.internal.attempt.UnansweredAttempts;
import io.holdfast.internal.attempt.UnresolvedTerms;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.serialization.EventData;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries every order of the steps of one call, two actors of its stream, and other callers. Each
 * attempt may go to either actor, and may arrive at any time or never.
 *
 * <p>The actors run {@link Admission}, {@link EarlierAttempts} and {@link StreamState}. The fence
 * is modelled by its guarantee: a write takes effect only before the next claim. {@code
 * AttemptSenderTest} covers several calls of one node, and {@code PausedNodeTest} real nodes.
 *
 * <p>In some searches, the call may end as unknown at any time, and its caller then reads the
 * stream. The {@link AttemptSender} decides what the node sends for that read, and the read's
 * result must stay true. Transactions are not modelled; {@code UnknownThenReadTest} covers them.
 */
@Tag("searches")
class AttemptSearchTest {
  private static final EventStoreSettings SETTINGS = TestSettings.of(10, 10_000);

  /** An event is one letter, which is its id. */
  private static final String OURS = "x";

  private static final List<EventData> EVENTS = List.of(Answers.event(OURS));
  private static final Bounds SMALL = new Bounds(2, 3, 2);

  /** The number of the empty append that precedes a read. */
  private static final int READ = 100;

  enum Bug {
    NONE,
    /**
     * There are no tickets. A caller tells the actors to drop an attempt, and a retry looks for
     * kept ids.
     */
    NOTICES,
    TERM_OUTLIVES_RECOVERY,
    TERM_OUTLIVES_OWNERSHIP,
    RETRY_ENDS_NO_TERM,
    RETRY_NAMES_ONLY_THE_LAST_TERM,
    BLANK_STREAM_IS_NOT_CREATED,
    DELETED_EVENTS_COUNT_AS_ABSENT,
    ONLY_KEPT_EVENTS_ARE_FOUND,
    /** A read after an unknown outcome is like any other. */
    READ_ONLY_LOOKS,
    /** It claims the stream, as an empty append without earlier terms does. */
    READ_ENDS_NO_TERM,
    /** The node is not told that the caller's time has ended while an attempt was open. */
    READ_OVERTAKES_OPEN_ATTEMPT
  }

  /**
   * @param others the appends of other callers
   * @param reads whether the caller may give up, and read the stream
   */
  private record Bounds(int attempts, int recoveries, int others, boolean reads) {
    Bounds(int attempts, int recoveries, int others) {
      this(attempts, recoveries, others, false);
    }
  }

  @Test
  void aCallTakesNoEffectAfterAReadHasMissedIt() {
    assertThat(violations(Bug.NONE, new Bounds(1, 2, 1, true))).isEmpty();
  }

  @Test
  @Tag("slow")
  void alsoIfTheCallWasRetried() {
    assertThat(violations(Bug.NONE, new Bounds(2, 2, 1, true))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "READ_.*")
  void findsPlantedBugOfReads(Bug bug) {
    assertThat(violations(bug, new Bounds(1, 2, 1, true)).findFirst())
        .get()
        .asString()
        .startsWith("missed by a read, but stored");
  }

  @Test
  void aCallTakesEffectAtMostOnceAndAsItWasAnswered() {
    assertThat(violations(Bug.NONE, new Bounds(2, 2, 1))).isEmpty();
  }

  @Test
  @Tag("slow")
  void alsoWithMoreRecoveriesAndCallers() {
    assertThat(violations(Bug.NONE, SMALL)).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  void alsoWithThreeAttempts() {
    assertThat(violations(Bug.NONE, new Bounds(3, 4, 2))).isEmpty();
  }

  @Test
  void findsBothFaultsOfNotices() {
    assertThat(violations(Bug.NOTICES, SMALL))
        .anyMatch(found -> found.startsWith("stored twice"))
        .anyMatch(found -> found.startsWith("refused, but stored"));
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.MATCH_NONE,
      names = {"NONE", "NOTICES", "READ_.*"})
  @Tag("slow")
  void findsPlantedBug(Bug bug) {
    Bounds bounds = bug == Bug.RETRY_NAMES_ONLY_THE_LAST_TERM ? new Bounds(3, 2, 1) : SMALL;
    assertThat(violations(bug, bounds).findFirst()).isPresent();
  }

  private static Stream<String> violations(Bug bug, Bounds bounds) {
    StreamProperties keepsOne = StreamProperties.NONE.with(StreamMetadata.none().withMaxCount(1));
    return Stream.of(
            ExpectedVersion.streamExists(),
            ExpectedVersion.any(),
            ExpectedVersion.noStream(),
            ExpectedVersion.exactly(1))
        .flatMap(expected ->
            Stream.of(new Stored("", 0, null), new Stored("", 0, keepsOne))
                .flatMap(stored -> new Search(bug, bounds, expected).from(stored).stream()));
  }

  private record Stored(String events, int deletedTo, @Nullable StreamProperties properties) {
    boolean isBlank() {
      return events.isEmpty() && properties == null;
    }

    Stored with(String id) {
      return new Stored(events + id, deletedTo, properties);
    }

    Stored withOther() {
      return with(Integer.toString(events.length()));
    }

    int others() {
      return events.replace(OURS, "").length();
    }

    StreamState state() {
      StreamState state =
          new StreamState(
              SETTINGS,
              events.length(),
              deletedTo,
              properties == null ? StreamProperties.NONE : properties,
              Truncation.NONE);
      state.beginRecentIds();
      for (int i = deletedTo; i < events.length(); i++) {
        state.addRecentId(events.substring(i, i + 1), i + 1L, 0);
      }
      return state;
    }
  }

  private enum Answer {
    NONE,
    STORED,
    REFUSED,
    MISSED,
    UNKNOWN
  }

  private record Message(int attempt, long term, UnansweredAttempts earlier) {
    @Override
    public int hashCode() {
      return mixed(attempt, Long.hashCode(term), earlier.hashCode());
    }
  }

  /** Records and sets add up hash codes, so that worlds with other small numbers would collide. */
  private static int mixed(int... hashes) {
    int mixed = 0;
    for (int hash : hashes) {
      mixed = Integer.rotateLeft((mixed ^ hash) * 0x9E3779B9, 15);
    }
    return mixed;
  }

  /** A request to the journal, and the answer that follows its success. */
  private record Write(Stored after, int attempt, Answer answer) {}

  /**
   * @param known {@code null} before the first recovery
   */
  private record Actor(@Nullable Stored known, long term, boolean owns, @Nullable Write write) {}

  private record Caller(
      int attempt, @Nullable Ticket ticket, UnansweredAttempts earlier, Answer answer) {
    Message message() {
      return new Message(attempt, ticket == null ? Ticket.NO_TERM : ticket.term(), earlier);
    }

    boolean waitsFor(int number) {
      return attempt == number && answer == Answer.NONE;
    }
  }

  /** The actors are alike, so each step is made by the first one, and they may change places. */
  private record World(
      Stored stored,
      Actor actor,
      Actor other,
      Caller caller,
      Set<Message> network,
      int recoveries) {
    @Override
    public int hashCode() {
      return mixed(
          stored.hashCode(),
          actor.hashCode(),
          other.hashCode(),
          caller.hashCode(),
          network.hashCode(),
          recoveries);
    }

    World with(Actor changed) {
      return new World(stored, changed, other, caller, network, recoveries);
    }

    World sending(Caller changed) {
      Set<Message> more = new HashSet<>(network);
      more.add(changed.message());
      return new World(stored, actor, other, changed, Set.copyOf(more), recoveries);
    }

    World without(Message message) {
      Set<Message> fewer = new HashSet<>(network);
      fewer.remove(message);
      return new World(stored, actor, other, caller, Set.copyOf(fewer), recoveries);
    }

    /** The lowest one that nobody has. */
    long unusedTerm() {
      Set<Long> used = new HashSet<>(caller.earlier().terms());
      used.addAll(List.of(actor.term(), other.term(), caller.message().term()));
      for (Message message : network) {
        used.add(message.term());
        used.addAll(message.earlier().terms());
      }
      return LongStream.iterate(2, term -> term + 1)
          .filter(term -> !used.contains(term))
          .findFirst()
          .orElseThrow();
    }
  }

  /**
   * Numbers the terms of one world in the order in which they occur. In production they are random,
   * so worlds that differ only in these numbers go on alike.
   */
  private static final class Renumbering {
    private final List<Long> terms = new ArrayList<>(List.of(Ticket.NO_TERM, Ticket.FIRST.term()));

    World of(World world) {
      return new World(
          world.stored(),
          of(world.actor()),
          of(world.other()),
          of(world.caller()),
          of(world.network()),
          world.recoveries());
    }

    private Actor of(Actor actor) {
      return new Actor(actor.known(), of(actor.term()), actor.owns(), actor.write());
    }

    private Caller of(Caller caller) {
      Ticket old = caller.ticket();
      Ticket ticket = old == null ? null : new Ticket(of(old.term()), old.version(), old.isBrief());
      return new Caller(caller.attempt(), ticket, of(caller.earlier()), caller.answer());
    }

    private Set<Message> of(Set<Message> network) {
      Message[] all = network.toArray(Message[]::new);
      Arrays.sort(all, Comparator.comparingInt(Message::attempt));
      Arrays.setAll(
          all, i -> new Message(all[i].attempt(), of(all[i].term()), of(all[i].earlier())));
      return Set.of(all);
    }

    private UnansweredAttempts of(UnansweredAttempts earlier) {
      List<Long> numbers = new ArrayList<>(earlier.terms());
      numbers.replaceAll(this::of);
      return numbers.equals(earlier.terms())
          ? earlier
          : new UnansweredAttempts(numbers, earlier.afterVersion());
    }

    private long of(long term) {
      if (!terms.contains(term)) {
        terms.add(term);
      }
      return terms.indexOf(term);
    }
  }

  private record Search(Bug bug, Bounds bounds, ExpectedVersion expected) {
    Optional<String> from(Stored stored) {
      Actor unrecovered = new Actor(null, Ticket.NO_TERM, false, null);
      Caller idle = new Caller(0, null, UnansweredAttempts.NONE, Answer.NONE);
      Deque<World> open =
          new ArrayDeque<>(List.of(new World(stored, unrecovered, unrecovered, idle, Set.of(), 0)));
      Set<World> seen = new HashSet<>();
      while (!open.isEmpty()) {
        World world = open.remove();
        String problem = problem(world);
        if (problem != null) {
          return Optional.of("%s: %s, %s".formatted(problem, expected, world));
        }
        steps(
            world,
            found -> {
              World next = new Renumbering().of(found);
              if (seen.add(next)) {
                open.add(next);
              }
            });
      }
      System.out.printf(Locale.ROOT, "%s, %s: %,d states%n", bounds, expected, seen.size());
      return Optional.empty();
    }

    private static @Nullable String problem(World world) {
      int times = world.stored().events().length() - world.stored().others();
      if (times > 1) {
        return "stored twice";
      }
      return switch (world.caller().answer()) {
        case NONE -> null;
        case STORED -> times == 1 ? null : "acknowledged, but not stored";
        case REFUSED -> times == 0 ? null : "refused, but stored";
        case MISSED -> times == 0 ? null : "missed by a read, but stored";
        case UNKNOWN -> world.stored().deletedTo() > 0 ? null : "unknown without a deletion";
      };
    }

    private void steps(World world, Consumer<World> next) {
      next.accept(
          new World(
              world.stored(),
              /* actor= */ world.other(),
              /* other= */ world.actor(),
              world.caller(),
              world.network(),
              world.recoveries()));
      attempt(world, next);
      if (bounds.reads()) {
        read(world, next);
      }
      if (world.recoveries() < bounds.recoveries()) {
        next.accept(recover(world, null));
        if (world.actor().known() != null && world.actor().write() == null) {
          next.accept(
              recover(
                  world, new InheritedTerms.Term(epochOf(world.actor()), world.actor().term())));
        }
      }
      if (bug == Bug.NOTICES) {
        world.network().stream()
            .filter(late -> late.attempt() < world.caller().attempt())
            .map(world::without)
            .forEach(next);
      }
      Stored known = world.actor().known();
      Write write = world.actor().write();
      if (write != null) {
        finish(world, write, next);
      } else if (known != null) {
        world.network().forEach(message -> receive(world, known, message, next));
        if (known.others() < bounds.others()) {
          finish(world, new Write(known.withOther(), -1, Answer.NONE), next);
        }
        for (int to = known.deletedTo() + 1; to <= known.events().length(); to++) {
          finish(
              world,
              new Write(new Stored(known.events(), to, known.properties()), -1, Answer.NONE),
              next);
        }
      }
    }

    /**
     * The caller gives its attempt up, and sends the next one with any ticket that its node may
     * have.
     */
    private void attempt(World world, Consumer<World> next) {
      Caller caller = world.caller();
      if (caller.answer() != Answer.NONE || caller.attempt() >= bounds.attempts()) {
        return;
      }
      UnansweredAttempts earlier =
          caller.ticket() == null ? caller.earlier() : caller.earlier().with(caller.ticket());
      if (bug == Bug.RETRY_NAMES_ONLY_THE_LAST_TERM && caller.ticket() != null) {
        earlier = new UnansweredAttempts(List.of(caller.ticket().term()), earlier.afterVersion());
      }
      // All other tickets come from attempts that are returned.
      for (Ticket ticket : Arrays.asList(null, Ticket.FIRST)) {
        next.accept(world.sending(new Caller(caller.attempt() + 1, ticket, earlier, Answer.NONE)));
      }
    }

    /**
     * The caller's time ends, and it reads the stream. A read that has to wait is held until the
     * open attempt times out; the other steps cover all that may happen to the attempt meanwhile.
     */
    private void read(World world, Consumer<World> next) {
      Caller caller = world.caller();
      if (caller.answer() != Answer.NONE || caller.attempt() == 0 || caller.attempt() == READ) {
        return;
      }
      AttemptSender outbox =
          new AttemptSender(new UnresolvedTerms(10), Duration.ofDays(1), () -> 0);
      for (long term : caller.earlier().terms()) {
        sentWith(outbox, new Ticket(term, 0, false)).close(null, 1);
      }
      AttemptSender.Entry open = sentWith(outbox, caller.ticket());
      if (bug != Bug.READ_OVERTAKES_OPEN_ATTEMPT) {
        open.setOverdue();
      }
      if (bug == Bug.READ_ONLY_LOOKS || !outbox.hasUnresolvedAttempt("s")) {
        Caller answered = new Caller(READ, null, UnansweredAttempts.NONE, found(world.stored()));
        next.accept(
            new World(
                world.stored(),
                world.actor(),
                world.other(),
                answered,
                world.network(),
                world.recoveries()));
        return;
      }
      List<Stamp> sent = new ArrayList<>();
      outbox.open(
          "s",
          UnansweredAttempts.NONE,
          AttemptSender.UsableTickets.ANY,
          false,
          (entry, stamp) -> sent.add(stamp));
      open.close(null, 1);
      UnansweredAttempts named =
          bug == Bug.READ_ENDS_NO_TERM ? UnansweredAttempts.NONE : sent.get(0).earlier();
      next.accept(world.sending(new Caller(READ, null, named, Answer.NONE)));
    }

    private static AttemptSender.Entry sentWith(AttemptSender outbox, @Nullable Ticket ticket) {
      BiConsumer<AttemptSender.Entry, Stamp> isInTheWorld = (entry, stamp) -> {};
      AttemptSender.Entry entry =
          outbox.open(
              "s", UnansweredAttempts.NONE, AttemptSender.UsableTickets.ANY, true, isInTheWorld);
      if (ticket != null) {
        entry.returned(ticket);
      }
      return entry;
    }

    private static Answer found(Stored stored) {
      return stored.events().contains(OURS) ? Answer.STORED : Answer.MISSED;
    }

    /** Only whether two epochs are equal matters. A blank stream has none. */
    private static long epochOf(Actor actor) {
      return requireNonNull(actor.known()).isBlank() ? 0 : 1;
    }

    /**
     * @param left the term of the actor, if it was evicted while it was idle
     */
    private World recover(World world, InheritedTerms.@Nullable Term left) {
      Stored stored = world.stored();
      Admission admission = new Admission(world::unusedTerm, world.actor().term(), false);
      if (bug != Bug.TERM_OUTLIVES_RECOVERY || world.actor().known() == null) {
        boolean keepsEpoch = world.actor().owns() || bug == Bug.TERM_OUTLIVES_OWNERSHIP;
        admission.recovered(stored.isBlank(), stored.isBlank() ? 0 : keepsEpoch ? 1 : 2, left);
      }
      Actor other = world.other();
      return new World(
          stored,
          new Actor(
              stored, admission.ticket(stored.state().info()).term(), !stored.isBlank(), null),
          new Actor(other.known(), other.term(), false, other.write()),
          world.caller(),
          world.network(),
          world.recoveries() + 1);
    }

    private void receive(World world, Stored known, Message message, Consumer<World> next) {
      Actor actor = world.actor();
      StreamReply.Info info = known.state().info();
      Admission admission =
          new Admission(
              world::unusedTerm,
              actor.term(),
              known.isBlank() && bug != Bug.BLANK_STREAM_IS_NOT_CREATED);
      UnansweredAttempts named =
          bug == Bug.RETRY_ENDS_NO_TERM && !known.isBlank()
              ? UnansweredAttempts.NONE
              : message.earlier();
      Admission.Verdict verdict =
          bug == Bug.NOTICES
              ? Admission.Verdict.DECIDE
              : admission.admit(new Stamp(message.term(), named, null), info);
      Ticket ticket = admission.ticket(info);
      Function<@Nullable Write, World> writing =
          write -> world.with(new Actor(known, ticket.term(), actor.owns(), write));
      switch (verdict) {
        case RETURN -> {
          World returned = writing.apply(null).without(message);
          next.accept(returned);
          if (world.caller().waitsFor(message.attempt())) {
            next.accept(
                returned.sending(
                    new Caller(message.attempt(), ticket, message.earlier(), Answer.NONE)));
          }
        }
        case CREATE_STREAM ->
            next.accept(
                writing.apply(
                    new Write(new Stored("", 0, StreamProperties.NONE), -1, Answer.NONE)));
        case DECIDE -> {
          next.accept(writing.apply(decide(known, message)).without(message));
          if (known.others() < bounds.others()) { // It shares the write with an append before it.
            next.accept(writing.apply(decide(known.withOther(), message)).without(message));
          }
        }
      }
    }

    private Write decide(Stored known, Message message) {
      if (message.attempt() == READ) {
        return new Write(known, READ, found(known));
      }
      StreamState state = known.state();
      boolean isFresh = message.attempt() == 1 && bug != Bug.NOTICES;
      if (isFresh) {
        state.beginRecentIds(); // It has loaded none.
      }
      StreamState.Decision decision =
          new EarlierAttempts(state, EVENTS, expected, message.earlier())
              .find()
              .filter(found ->
                  bug != Bug.NOTICES
                      && bug
                          != (found instanceof StreamState.Untraceable
                              ? Bug.DELETED_EVENTS_COUNT_AS_ABSENT
                              : Bug.ONLY_KEPT_EVENTS_ARE_FOUND))
              .orElseGet(() -> state.decide(EVENTS, expected, isFresh, ConflictSearch.Result.NONE));
      if (decision instanceof StreamState.Append) {
        return new Write(known.with(OURS), message.attempt(), Answer.STORED);
      } else if (decision instanceof StreamState.Untraceable) {
        return new Write(known, message.attempt(), Answer.UNKNOWN);
      }
      boolean isFound =
          decision instanceof StreamState.Compare compare
              && known.events().startsWith(OURS, (int) compare.fromVersion() - 1);
      return new Write(known, message.attempt(), isFound ? Answer.STORED : Answer.REFUSED);
    }

    /** The write passes the fence, if it can. Its answer arrives, or is lost. */
    private static void finish(World world, Write write, Consumer<World> next) {
      if (!world.actor().owns() && !world.stored().isBlank()) {
        return;
      }
      Actor actor = new Actor(write.after(), world.actor().term(), !write.after().isBlank(), null);
      Caller caller = world.caller();
      next.accept(
          new World(
              write.after(), actor, world.other(), caller, world.network(), world.recoveries()));
      if (caller.waitsFor(write.attempt())) {
        Caller answered =
            new Caller(caller.attempt(), caller.ticket(), caller.earlier(), write.answer());
        next.accept(
            new World(
                write.after(),
                actor,
                world.other(),
                answered,
                world.network(),
                world.recoveries()));
      }
    }
  }
}
