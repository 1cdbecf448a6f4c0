// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fitness.AgreementRule.Verdict;
import io.holdfast.internal.fitness.Standing.Listing;
import io.holdfast.internal.fitness.Standing.Stage;
import io.holdfast.internal.pekko.MessageCases;
import io.holdfast.internal.pekko.PortableCalls;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster$;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * Compares this node's store with that of the other members. With an event store, the node must be
 * admitted by the {@link AgreementRule} before it serves a stream or sends to one. That happens
 * once, so an append pays nothing for it. A refused node is {@linkplain Fitness#shutOut shut out}.
 * Otherwise it would take the cluster over when the others restart. A member that has not started
 * the store tells no values, and counts as agreeing.
 *
 * <p>Journals of different stores may share a cluster on purpose, so they only report it.
 * Thread-safe.
 */
public final class Agreement {
  // Names of values, which all releases must keep.
  public static final String STORE_ID = "the store's id";
  public static final String ENTITY_TYPE = "event-store.entity-type";
  public static final String ROLE = "event-store.role";

  /**
   * The store to which this node has connected.
   *
   * @param listed reads the ids of the members in the table {@code nodes}
   * @param history is equal on the nodes that must find each other's writes
   * @param findWrites looks for the {@link KnownWrites}, and reports those that are gone
   */
  public record Store(
      Map<String, String> values,
      Supplier<CompletionStage<Set<String>>> listed,
      Servers servers,
      String history,
      Supplier<CompletionStage<Void>> findWrites) {}

  /**
   * The event store of this node.
   *
   * @param timeout how long a request waits for the other members
   */
  public record Placement(Map<String, String> values, Duration timeout) {}

  private static final Duration WRITES_TIMEOUT = Duration.ofSeconds(1);
  private static final String VALUES = "values";
  private static final String VALUES_AND_LISTING = "values and listing";
  private static final CompletionStage<Void> ALLOWED = completedFuture(null);

  private final ExtendedActorSystem system;
  private final String name;
  private final Fitness fitness;
  private final Supplier<CompletionStage<?>> connect;
  private final OtherMembers members;
  private final KnownWrites writes;
  private final CompletableFuture<Void> refused = new CompletableFuture<>();

  /** The members that were seen in this node's table {@code nodes}, and so use no clone. */
  private final Set<String> listedMembers = ConcurrentHashMap.newKeySet();

  private volatile @Nullable Store store;
  private volatile @Nullable Placement placement;
  private volatile Stage stage = Stage.IDLE;
  private volatile CompletableFuture<Void> nextVerdict = new CompletableFuture<>();

  @GuardedBy("this")
  private boolean isAnswering;

  /** {@code connect} completes after {@link #connected} was called. */
  public Agreement(
      ExtendedActorSystem system,
      String store,
      Fitness fitness,
      KnownWrites writes,
      Supplier<CompletionStage<?>> connect) {
    this.system = system;
    this.name = "holdfast-agreement-" + URLEncoder.encode(store, UTF_8);
    this.fitness = fitness;
    this.connect = connect;
    this.members = new OtherMembers(system);
    this.writes = writes;
  }

  public synchronized void connected(Store found) {
    if (store == null) {
      store = found;
      begin();
    }
  }

  /** Asks for admission. Must precede the start of the shard region and of the readiness actor. */
  public synchronized void apply(Placement wanted) {
    if (placement == null) {
      placement = wanted;
      begin();
    }
  }

  @GuardedBy("this")
  private void begin() {
    if (!isAnswering && system.hasExtension(Cluster$.MODULE$)) {
      system.systemActorOf(PortableCalls.props(Answers.class, () -> new Answers()), name);
      isAnswering = true;
    }
    Store found = store;
    if (found != null && placement != null) {
      askUntilDecided(found, /* misses= */ Map.of());
    }
  }

  /**
   * Completes when this node is admitted and fit. Fails with a {@link StorageException} without
   * effect.
   */
  public CompletionStage<Void> toHost() {
    CompletableFuture<Void> verdict = nextVerdict; // Read first, so that no verdict is missed.
    Optional<String> refusal = fitness.refusal();
    Placement wanted = placement;
    if (refusal.isPresent()) {
      return failedFuture(new StorageException(refusal.get(), Effect.NONE));
    } else if (stage == Stage.ADMITTED || wanted == null) {
      return ALLOWED;
    }
    return connect
        .get()
        .thenCompose(
            connected -> Stages.within(wanted.timeout(), verdict.copy(), Agreement::undecided))
        .thenCompose(decided -> toHost());
  }

  /**
   * Like {@link #toHost}, but a node without other members need not wait: its requests stay here.
   */
  public CompletionStage<Void> toSend() {
    boolean isWaiting = stage != Stage.ADMITTED && placement != null && fitness.refusal().isEmpty();
    return isWaiting && members.all().isEmpty() ? ALLOWED : toHost();
  }

  /** Completes if this node turns out to differ from the members. That lasts until its restart. */
  public CompletionStage<Void> whenRefused() {
    return refused;
  }

  private static StorageException undecided(Throwable timeout) {
    return new StorageException(
        "this node could not yet compare its store with that of the other members. Check that it has joined the cluster, and reaches all members and a quorum of Cassandra. The members must reach the same Cassandra, and not a clone of it",
        Effect.NONE,
        timeout);
  }

  private void askUntilDecided(Store found, Map<String, Integer> misses) {
    stage = Stage.CANDIDATE;
    var _ =
        completedFuture(found)
            .thenCompose(same -> ask(found, misses))
            .exceptionally(failure -> Verdict.RETRY)
            .thenAccept(verdict -> carryOut(found, verdict));
  }

  private void carryOut(Store found, Verdict verdict) {
    stage = verdict.kind() == AgreementRule.Kind.ADMIT ? Stage.ADMITTED : Stage.IDLE;
    if (verdict.kind() == AgreementRule.Kind.REFUSE) {
      fitness.shutOut(
          Check.OTHER_VALUES,
          "This node differs from member %s, which already uses the cluster's streams: %s. So this node serves no requests. Correct its configuration, and restart it. If the other members are wrong, or the change is intended, stop all nodes first"
              .formatted(verdict.member(), String.join("; ", verdict.differences())));
      refused.completeAsync(() -> null, SharedThreads.workers());
    }
    if (stage == Stage.ADMITTED || fitness.refusal().isPresent()) {
      wakeCallers();
    }
    if (stage == Stage.IDLE && !fitness.isShutOut() && !system.whenTerminated().isCompleted()) {
      Stages.after(backoff(verdict)).thenRun(() -> askUntilDecided(found, verdict.misses()));
    }
  }

  /** Random, so that one of two differing candidates comes first. */
  private Duration backoff(Verdict last) {
    boolean isUrgent = members.all().isEmpty() || !last.misses().isEmpty();
    return Duration.ofMillis(isUrgent ? 50 : ThreadLocalRandom.current().nextInt(100, 700));
  }

  private CompletionStage<Verdict> ask(Store found, Map<String, Integer> misses) {
    boolean isKnown = members.knowThisNode();
    List<Member> asked = members.all();
    return members
        .askEach(asked, member -> standingOf(member, VALUES_AND_LISTING))
        .thenCompose(answers -> {
          boolean isComplete = isKnown && answers.size() == asked.size();
          CompletionStage<Set<String>> listed =
              answers.values().stream().anyMatch(one -> one.stage() != Stage.IDLE)
                  ? listedOrOnSameServer(found, answers)
                  : completedFuture(Set.of());
          return listed
              .thenApply(ids -> AgreementRule.decide(own(), answers, isComplete, ids, misses))
              .thenCompose(verdict ->
                  verdict.kind() == AgreementRule.Kind.ADMIT
                      ? beforeAdmission(found, answers).thenApply(done -> verdict)
                      : completedFuture(verdict));
        });
  }

  private static CompletionStage<Set<String>> listedOrOnSameServer(
      Store found, Map<String, Standing> answers) {
    Set<String> ids = ConcurrentHashMap.newKeySet();
    return Stages.all(
            answers.entrySet(),
            answer -> {
              Servers.Server server = answer.getValue().server();
              return server == null
                  ? ALLOWED
                  : found
                      .servers()
                      .reaches(server)
                      .thenApply(same -> same && ids.add(answer.getKey()));
            })
        .thenCompose(compared -> found.listed().get())
        .thenAccept(ids::addAll)
        .thenApply(done -> ids);
  }

  /** The members may not have noticed a loss yet, and this node would take their streams. */
  private CompletionStage<Void> beforeAdmission(Store found, Map<String, Standing> answers) {
    answers.forEach((member, answer) -> learn(found, member, answer, /* isAdmitted= */ true));
    return answers.isEmpty() ? ALLOWED : found.findWrites().get();
  }

  /** A clone has the same history. Only an admission or the table {@code nodes} rules it out. */
  private void learn(Store found, String member, Standing answer, boolean isAdmitted) {
    Standing.Writes told = answer.writes();
    if (told != null
        && told.history().equals(found.history())
        && (listedMembers.contains(member) || (isAdmitted && sharesStreams(answer)))) {
      writes.learn(member, told.latest());
    }
  }

  private boolean sharesStreams(Standing other) {
    return other.stage() == Stage.ADMITTED && own().concerns(other);
  }

  /** Looks up the members that no admission compares with this node, such as plain journals. */
  private void recordListed(Store found, Map<String, Standing> answers) {
    listedMembers.retainAll(members.all().stream().map(OtherMembers::idOf).toList());
    answers.forEach((member, answer) -> {
      if (answer.store().equals(found.values())
          && !own().concerns(answer)
          && !listedMembers.contains(member)) {
        found
            .listed()
            .get()
            .thenAccept(ids -> {
              if (ids.contains(member)) {
                listedMembers.add(member);
                learn(found, member, answer, /* isAdmitted= */ false);
              }
            });
      }
    });
  }

  /** Whether this node follows the writes of a member outside its event store. */
  public boolean hasListedMembers() {
    return !listedMembers.isEmpty();
  }

  /**
   * Updates the {@link KnownWrites}. For an unresponsive member, its last answer stays. Never
   * fails.
   */
  public CompletionStage<?> learnWrites() {
    return stage != Stage.ADMITTED && !hasListedMembers()
        ? ALLOWED
        : Stages.limited(WRITES_TIMEOUT, Stages.unwrapped(askMembers()), SharedThreads.workers())
            .exceptionally(late -> Map.of());
  }

  private CompletionStage<Map<String, Standing>> askMembers() {
    return members.askEach(
        members.all(),
        member ->
            standingOf(member, VALUES)
                .thenApply(standing -> {
                  Store found = store;
                  if (found != null) {
                    learn(found, OtherMembers.idOf(member), standing, stage == Stage.ADMITTED);
                  }
                  return standing;
                }));
  }

  private CompletionStage<Standing> standingOf(Member member, String question) {
    return members
        .ask(member, name, question)
        .thenApply(answer -> (Standing) answer.orElse(Standing.NONE));
  }

  private void wakeCallers() {
    CompletableFuture<Void> awaited = nextVerdict;
    nextVerdict = new CompletableFuture<>();
    awaited.completeAsync(() -> null, SharedThreads.workers());
  }

  /**
   * Reports a member that has another store and is not shut out, and updates the {@link
   * KnownWrites}. Call it a few times a minute.
   */
  public void compareMembers() {
    Store found = store;
    if (found != null && system.hasExtension(Cluster$.MODULE$)) {
      askMembers()
          .thenAccept(answers -> {
            fitness.find(Check.OTHER_STORE, Set.of(), otherStore(answers));
            recordListed(found, answers);
          });
    }
  }

  private Optional<String> otherStore(Map<String, Standing> answers) {
    Standing own = own();
    return new TreeMap<>(answers)
        .entrySet().stream()
            .filter(other -> own.placement().isEmpty() || other.getValue().placement().isEmpty())
            .filter(other -> !own.differences(other.getValue()).isEmpty())
            .findFirst()
            .map(other ->
                "Member %s uses another store: %s. A persistent actor that moves between these nodes does not find its events. Unless no actor does, stop the node whose configuration is wrong"
                    .formatted(
                        other.getKey(), String.join("; ", own.differences(other.getValue()))));
  }

  private Standing own() {
    return own(Listing.ABSENT, /* server= */ null);
  }

  private Standing own(Listing listing, Servers.@Nullable Server server) {
    Stage reached = stage; // Read first: a candidate has all its values.
    Store found = store;
    Placement wanted = placement;
    return found == null || fitness.isShutOut()
        ? Standing.NONE
        : new Standing(
            reached,
            found.values(),
            wanted == null ? Map.of() : wanted.values(),
            listing,
            new Standing.Writes(found.history(), writes.toShare()),
            server);
  }

  /** Never fails, and completes while the asking member still waits. */
  private CompletionStage<Standing> ownWithListing() {
    Store found = store;
    if (found == null || placement == null) {
      return completedFuture(own());
    }
    CompletionStage<Standing> read =
        found
            .listed()
            .get()
            .thenApply(ids -> ids.contains(members.ownId()) ? Listing.FOUND : Listing.ABSENT)
            .thenCombine(found.servers().any(), this::own);
    return Stages.within(OtherMembers.TIMEOUT.dividedBy(2), Stages.unwrapped(read), late -> late)
        .exceptionally(failure -> own(Listing.UNKNOWN, /* server= */ null));
  }

  private final class Answers extends AbstractActor {
    @Override
    public Receive createReceive() {
      return new MessageCases()
          .matchEquals(VALUES, question -> answer(getSender(), completedFuture(own())))
          .matchEquals(VALUES_AND_LISTING, question -> answer(getSender(), ownWithListing()))
          .build();
    }

    private void answer(ActorRef asker, CompletionStage<Standing> standing) {
      standing.thenAccept(found -> asker.tell(found, ActorRef.noSender()));
    }
  }
}
