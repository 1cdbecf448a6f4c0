// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.assertj.core.api.SoftAssertions;

/**
 * A service on two nodes, and the judge of its restores. It has transfers with a deadline, unique
 * keys, actors that delete their events, erasures, and events that are decided on those of the
 * other node without any link in their metadata.
 */
public final class Bank implements AutoCloseable {
  record Requested(String from, String to) {}

  sealed interface Command {}

  record Debit(String transfer, String to) implements Command {}

  record Book(String what, int amount) implements Command {}

  record Booked(String what, int amount) {}

  record Remind() {}

  record Note(String subject) {}

  /** The versions that were acknowledged, by stream. */
  public record Moment(Map<String, Long> versions) {}

  /** What the clients know. It outlives the nodes. */
  public static final class Clients {
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> erased = ConcurrentHashMap.newKeySet();
    private final AtomicInteger numbers = new AtomicInteger();

    private final Path masterKey;
    private volatile Duration skipped = Duration.ZERO;

    public Clients(Path folder) throws IOException {
      masterKey =
          Files.writeString(
              folder.resolve("master.key"), Base64.getEncoder().encodeToString(new byte[32]));
    }

    public Set<String> erased() {
      return Set.copyOf(erased);
    }

    public Moment now() {
      return new Moment(Map.copyOf(acknowledged));
    }

    /** Waits until so many further calls have begun. */
    public void awaitCalls(int count) {
      int wanted = numbers.get() + count;
      await().pollInterval(Duration.ofMillis(5)).until(() -> numbers.get() >= wanted);
    }
  }

  private static final class Accounts implements StreamDecider<Command, Integer, Booked> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Booked> decide(Command command, Integer balance) {
      return List.of(
          command instanceof Book book
              ? new Booked(book.what(), book.amount())
              : new Booked("debit " + ((Debit) command).transfer(), -AMOUNT));
    }

    @Override
    public Integer evolve(Integer balance, Booked event) {
      return balance + event.amount();
    }
  }

  private interface Call {
    void run(int number, Random random) throws Exception;
  }

  private static final int AMOUNT = 30;
  private static final int ACCOUNTS = 12;
  private static final int MAX_OPEN_TRANSFERS = 8;
  private static final String DIARY = "diary";

  private final Clients clients;
  private final Application first;
  private final Application second;
  private final EventStore store;
  private final CommandService<Command, Integer, Booked> accounts;
  private final UniqueKeys emails;
  private final Workflows workflows;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Void>> lanes = new ArrayList<>();
  private final Deque<Integer> unanswered = new ArrayDeque<>();
  private volatile boolean isClosing;

  public Bank(Config cassandra, String keyspace, Clients clients) throws Exception {
    this.clients = clients;
    InstantSource clock = () -> Instant.now().plus(clients.skipped);
    first = Application.start(cassandra, keyspace, /* partitionSize= */ 10, clock);
    second = Application.start(cassandra, keyspace);
    store =
        EventStore.builder(first.system())
            .serializer(
                JsonEventSerializer.of(
                    Requested.class,
                    Command.class,
                    Booked.class,
                    Remind.class,
                    Note.class,
                    WorkflowEvent.class))
            .encryption(
                MasterKey.ofFile(clients.masterKey),
                (type, payload) ->
                    payload instanceof Note note ? Optional.of(note.subject()) : Optional.empty())
            .start();
    accounts = CommandService.of(store.streams("Account", Booked.class), new Accounts());
    emails = get(UniqueKeys.open(store, "email", "a secret of sixteen", email -> email));
    workflows =
        Workflows.builder(store)
            .clock(clock)
            .service(Command.class, accounts)
            .run(transferring())
            .start();
    get(workflows.subscription("Transferring").started());
  }

  private static ProcessManager<Void, Void> transferring() {
    return ProcessManager.named("Transferring")
        .from(FeedOffset.beginning())
        .sends(Command.class)
        .on(
            "Transfer",
            Requested.class,
            (step, it) -> step.send(it.from(), new Debit(step.processId(), it.to())))
        .onAccepted(
            Debit.class,
            (step, debit) ->
                step.send(debit.to(), new Book("credit " + debit.transfer(), AMOUNT))
                    .schedule(Duration.ofMillis(300), new Remind()))
        .onDeadline(
            Remind.class,
            (step, due) -> step.send("0", new Book("receipt " + step.processId(), 0)));
  }

  /** Starts the load. */
  public void open(long seed) {
    ActorRef diary = Diary.open(second.system().classicSystem(), DIARY);
    List<Call> calls =
        List.of(
            this::transferOrErase,
            this::swap,
            this::register,
            this::causeAndEffect,
            (number, random) -> writeDiary(diary, random));
    for (Call call : calls) {
      Random random = new Random(seed + lanes.size());
      lanes.add(CompletableFuture.runAsync(() -> repeat(call, random), threads));
    }
  }

  private void repeat(Call call, Random random) {
    try {
      while (!isClosing) {
        call.run(clients.numbers.incrementAndGet(), random);
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static String account(Random random) {
    return Integer.toString(random.nextInt(ACCOUNTS));
  }

  void request(int number, String from, String to) throws Exception {
    get(store.streams("Transfer", Requested.class).append("t" + number, new Requested(from, to)));
    clients.acknowledged.put("Transfer|t" + number, 1L);
  }

  void awaitBooking(String what) {
    await().until(() -> bookings().stream().anyMatch(it -> it.what().equals(what)));
  }

  public long receipts() throws Exception {
    return bookings().stream().filter(it -> it.what().startsWith("receipt")).count();
  }

  /** Returns when the manager's progress log has forgotten the present. */
  void skipThreeDays() throws Exception {
    String log = "Transferring.progress|log";
    long present = version(log);
    clients.skipped = clients.skipped.plusDays(3);
    await().until(() -> get(store.getStreamInfo(log)).firstVersion() > present);
  }

  void pauseManager() throws Exception {
    DurableSubscription subscription = workflows.subscription("Transferring");
    get(workflows.awaitIdle(Patience.LIMIT));
    get(subscription.pause());
    await()
        .until(() -> get(subscription.status()).instances().get(0).state().name().equals("PAUSED"));
  }

  void resumeManager() throws Exception {
    get(workflows.subscription("Transferring").resume());
  }

  private void transferOrErase(int number, Random random) throws Exception {
    request(number, account(random), account(random));
    String subject = "person-" + number;
    get(store.streams("Note", Note.class).append(subject, new Note(subject)));
    clients.acknowledged.put("Note|" + subject, 1L);
    List<String> known = streamsOf("Note|", clients.now());
    String erased = known.get(random.nextInt(known.size())).substring("Note|".length());
    get(store.subjects().erase(erased));
    clients.erased.add(erased);
    unanswered.add(number);
    if (unanswered.size() > MAX_OPEN_TRANSFERS) {
      awaitBooking("debit t" + unanswered.remove());
    }
  }

  private void swap(int number, Random random) throws Exception {
    int from = random.nextInt(ACCOUNTS);
    get(
        accounts
            .command("s" + from, new Book("swap " + number, -AMOUNT))
            .and(accounts.command("s" + (from + 1) % ACCOUNTS, new Book("swap " + number, AMOUNT)))
            .commit());
  }

  private void register(int number, Random random) throws Exception {
    String user = "user-" + number;
    get(
        accounts
            .command(user, new Book("registered", 0))
            .and(emails.claim(user + "@example.org", user))
            .commit());
    clients.acknowledged.put("Account|" + user, 1L);
  }

  private void causeAndEffect(int number, Random random) throws Exception {
    int lane = random.nextInt(3);
    clients.acknowledged.put("Cause|" + lane, first.append("Cause|" + lane, 2));
    clients.acknowledged.put("Effect|" + lane, second.append("Effect|" + lane, 2));
  }

  private void writeDiary(ActorRef diary, Random random) throws Exception {
    long last = Diary.ask(diary, new Diary.Write(1));
    clients.acknowledged.put(DIARY, last);
    if (random.nextInt(20) == 0) {
      Diary.ask(diary, new Diary.Save(10));
      Diary.ask(diary, new Diary.Delete(last));
    }
  }

  /** The streams that a successful {@code return-to-service --json} has named. */
  public static Set<String> inexactStreams(Tool.Result result) throws IOException {
    assertThat(result.code()).as(result.err()).isIn(ExitCode.FINE, ExitCode.NEGATIVE);
    Set<String> inexact = new HashSet<>();
    result.json().get("inexactStreams").fieldNames().forEachRemaining(inexact::add);
    for (JsonNode finding : result.json().at("/verified/findings")) {
      assertThat(finding.path("persistenceId").asText()).as(result.out()).isIn(inexact);
    }
    assertThat(result.code())
        .as(result.out())
        .isEqualTo(inexact.isEmpty() ? ExitCode.FINE : ExitCode.NEGATIVE);
    return inexact;
  }

  private static List<String> streamsOf(String prefix, Moment moment) {
    return moment.versions().keySet().stream()
        .filter(id -> id.startsWith(prefix))
        .sorted()
        .toList();
  }

  private long version(String streamId) throws Exception {
    return get(store.getStreamVersion(streamId));
  }

  private List<Booked> bookings() throws Exception {
    List<Booked> all = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      all.addAll(get(store.streams("Account", Booked.class).read(Integer.toString(i))).payloads());
    }
    return all;
  }

  /**
   * Lets the manager finish, and checks the business rules.
   *
   * @param before what was acknowledged before the backup began
   * @param inexact the streams that the tool has named
   */
  public void assertRestored(Moment before, Set<String> inexact) throws Exception {
    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(inexact).as("only a deleted state may be lost").isSubsetOf(DIARY);
    for (Map.Entry<String, Long> stream : before.versions().entrySet()) {
      if (!stream.getKey().equals(DIARY)) {
        softly
            .assertThat(version(stream.getKey()))
            .as(stream.getKey())
            .isGreaterThanOrEqualTo(stream.getValue());
      }
    }
    checkTransfers(softly);
    checkTransactions(softly);
    for (int lane = 0; lane < 3; lane++) {
      softly
          .assertThat(version("Cause|" + lane) - version("Effect|" + lane))
          .as("causes without effects")
          .isIn(0L, 2L);
    }
    for (String note : streamsOf("Note|", before)) {
      Object payload = get(store.readStream(note)).events().get(0).payload();
      softly
          .assertThat(payload instanceof Note)
          .as(note + " is readable")
          .isEqualTo(!clients.erased.contains(note.substring("Note|".length())));
    }
    if (inexact.isEmpty()) { // An actor whose snapshot is before its deletion does not recover.
      long diary =
          Diary.ask(Diary.open(second.system().classicSystem(), DIARY), new Diary.Write(1)) - 1;
      softly
          .assertThat(diary)
          .as(DIARY)
          .isGreaterThanOrEqualTo(before.versions().getOrDefault(DIARY, 0L));
    }
    softly.assertAll();
    new Application(first.system(), store)
        .assertWhole(
            Stream.concat(
                    streamsOf("Cause|", before).stream(), streamsOf("Effect|", before).stream())
                .toList());
  }

  private void checkTransfers(SoftAssertions softly) throws Exception {
    List<String> expected = new ArrayList<>();
    for (String transfer : streamsOf("Transfer|", clients.now())) {
      String id = transfer.substring("Transfer|".length());
      if (version(transfer) > 0) {
        expected.addAll(List.of("debit " + id, "credit " + id, "receipt " + id));
      } else {
        softly
            .assertThat(version("Transferring.process|" + id))
            .as("the younger process " + id)
            .isZero();
      }
    }
    await()
        .until(() -> {
          get(workflows.awaitIdle(Patience.LIMIT));
          for (String transfer : streamsOf("Transfer|", clients.now())) {
            var process =
                get(workflows.process("Transferring", transfer.substring("Transfer|".length())));
            if (process
                .filter(it -> !it.deadlines().isEmpty() || !it.openCommands().isEmpty())
                .isPresent()) {
              return false;
            }
          }
          return true;
        });
    List<Booked> bookings = bookings();
    softly
        .assertThat(bookings.stream().mapToInt(Booked::amount).sum())
        .as("the sum of the transfers")
        .isZero();
    softly
        .assertThat(bookings.stream().map(Booked::what))
        .as("each transfer once")
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private void checkTransactions(SoftAssertions softly) throws Exception {
    int sum = 0;
    for (int i = 0; i < ACCOUNTS; i++) {
      sum += get(accounts.load("s" + i)).state();
    }
    softly.assertThat(sum).as("the sum of the swaps").isZero();
    for (String account : streamsOf("Account|user", clients.now())) {
      String user = account.substring("Account|".length());
      softly
          .assertThat(get(emails.ownerOf(user + "@example.org")).isPresent())
          .as("the key of " + user)
          .isEqualTo(version(account) > 0);
    }
  }

  @Override
  public void close() {
    isClosing = true;
    try {
      for (CompletableFuture<Void> lane : lanes) {
        get(lane);
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    } finally {
      threads.shutdown();
      first.close();
      second.close();
    }
  }
}
