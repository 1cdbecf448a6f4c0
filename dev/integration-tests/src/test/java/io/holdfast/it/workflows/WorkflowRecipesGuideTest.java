// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.ProcessSpecification;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The transfer and the recipes of the guides to workflows and unique keys. */
@Tag("feed")
class WorkflowRecipesGuideTest {
  record Requested(String from, String to, long cents) {}

  sealed interface AccountCommand {}

  record Debit(long cents, String payee) implements AccountCommand {}

  record Credit(long cents, String payer) implements AccountCommand {}

  record Refund(long cents) implements AccountCommand {}

  static class Transfers {
    static final ProcessManager<Void, Void> TRANSFER =
        ProcessManager.named("Transferring")
            .sends(AccountCommand.class)
            .on(
                "Transfer",
                Requested.class,
                (step, it) ->
                    step.send(it.from(), new Debit(it.cents(), it.to())).endWhenAnswered())
            .onAccepted(
                Debit.class,
                (step, debit) ->
                    step.send(debit.payee(), new Credit(debit.cents(), step.sourceId())))
            .onRefused(Debit.class, (step, refusal) -> step)
            .onRefused(
                Credit.class,
                (step, refusal) ->
                    step.send(refusal.payload().payer(), new Refund(refusal.payload().cents())));
  }

  record ChargeRequested(long cents) {}

  record RecordOutcome(boolean approved) {}

  interface Provider {
    CompletionStage<Boolean> charge(String idempotencyKey, long cents);
  }

  static class Charging {
    static DurableSubscription start(
        EventStore store, CommandService<RecordOutcome, ?, ?> payments, Provider provider) {
      TypedStreams<ChargeRequested> requests = store.streams("Payment", ChargeRequested.class);
      return DurableSubscription.named("charging")
          .start(
              requests,
              event -> {
                String id = requests.entityId(event.streamId());
                return store
                    .getStreamVersion(event.streamId())
                    .thenCompose(version ->
                        version > event.version()
                            ? CompletableFuture.completedFuture(null)
                            : provider
                                .charge(id, event.payload().cents())
                                .thenCompose(approved ->
                                    payments.handleOnce(
                                        id, "outcome", new RecordOutcome(approved))));
              });
    }
  }

  record ConfirmEmail(String email) {}

  static class Backfill {
    static List<String> claimAll(
        Iterable<String> ids, CommandService<ConfirmEmail, String, ?> accounts, UniqueKeys emails) {
      List<String> refused = new ArrayList<>();
      for (String id : ids) {
        String email = Blocking.await(accounts.load(id)).state();
        var claim = accounts.command(id, new ConfirmEmail(email)).and(emails.claim(email, id));
        if (Blocking.await(claim.tryCommit()) instanceof CommandResult.Refused) {
          refused.add(id);
        }
      }
      return refused;
    }
  }

  record CalledOff(int tickets) {}

  record Reinstated() {}

  record Remaining(int from, int to) {}

  record VoidTicket(Remaining rest) {}

  static class Tickets {
    static final int CHUNK = 100;

    static final ProcessManager<Void, Void> VOIDING =
        ProcessManager.named("Voiding")
            .sends(VoidTicket.class)
            .on(
                "Concert",
                CalledOff.class,
                (step, off) -> some(step, new Remaining(0, off.tickets())))
            .on("Concert", Reinstated.class, (step, it) -> step.end())
            .onAccepted(VoidTicket.class, Tickets::answered)
            .onRefused(VoidTicket.class, (step, refusal) -> answered(step, refusal.payload()))
            .onDeadline(Remaining.class, Tickets::some);

    static Step<Void, Void> some(Step<Void, Void> step, Remaining rest) {
      Step<Void, Void> next = step;
      for (int ticket = rest.from(); ticket < Math.min(rest.from() + CHUNK, rest.to()); ticket++) {
        next =
            next.send(
                step.processId() + "-" + ticket,
                new VoidTicket(new Remaining(ticket + 1, rest.to())));
      }
      return next;
    }

    static Step<Void, Void> answered(Step<Void, Void> step, VoidTicket command) {
      Remaining rest = command.rest();
      if (rest.from() == rest.to()) {
        return step.end();
      }
      return rest.from() % CHUNK == 0 ? step.schedule(Duration.ZERO, rest) : step;
    }
  }

  record EmailSet(String email) {}

  /** Its state is the last email address. */
  private record Rule<C>(BiFunction<C, String, List<Object>> events)
      implements StreamDecider<C, String, Object> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public StatePolicy<String> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Object> decide(C command, String email) {
      return events.apply(command, email);
    }

    @Override
    public String evolve(String email, Object event) {
      return event instanceof EmailSet set ? set.email() : email;
    }
  }

  private static ActorSystem<Void> system;

  private final EventStore store =
      InMemoryEventStore.builder(system)
          .serializer(
              JsonEventSerializer.of(
                  WorkflowEvent.class,
                  ChargeRequested.class,
                  RecordOutcome.class,
                  EmailSet.class,
                  CalledOff.class,
                  Reinstated.class,
                  VoidTicket.class,
                  Remaining.class))
          .start();

  @BeforeAll
  static void startSystem() {
    system =
        ActorSystem.create(
            Behaviors.empty(), "test", TestConfig.PATIENT.withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stopSystem() {
    Stages.end(system);
  }

  private <C> CommandService<C, String, Object> storingCommands(String type) {
    return CommandService.of(
        store.streams(type, Object.class), new Rule<C>((command, email) -> List.of(command)));
  }

  @Test
  void standInThePage() {
    Guide.assertStandsIn("guide/workflows.md", Transfers.class);
    Guide.assertStandsIn("guide/workflow-recipes.md", Charging.class, Tickets.class);
    Guide.assertStandsIn("guide/unique-keys.md", Backfill.class);
  }

  @Test
  void aTransferCreditsOnlyWhatItHasDebited() {
    CommandRefusedException no = new CommandRefusedException("no");
    var requested =
        ProcessSpecification.of(Transfers.TRANSFER)
            .given(Input.event("Transfer", "1", new Requested("a", "b", 30)));
    requested.whenRefused(new Debit(30, "b"), no).thenSendsNothing().thenEnded();
    var debited = requested.givenAccepted(new Debit(30, "b"));
    debited.whenAccepted(new Credit(30, "a")).thenSendsNothing().thenEnded();
    debited
        .whenRefused(new Credit(30, "a"), no)
        .thenSends("a", new Refund(30))
        .thenMissesNoRefusal();
  }

  @Test
  void aChargeIsRetriedWithItsKeyAndNotRepeatedAfterItsOutcome() {
    List<String> keys = new CopyOnWriteArrayList<>();
    Provider losesItsFirstAnswer =
        (key, cents) -> {
          keys.add(key);
          return keys.size() == 1 ? failedFuture(new TimeoutException()) : completedFuture(true);
        };
    DurableSubscription charging =
        Charging.start(store, storingCommands("Payment"), losesItsFirstAnswer);
    TypedStreams<Object> payments = store.streams("Payment", Object.class);
    get(payments.append("17", new ChargeRequested(30)));
    get(charging.awaitCaughtUp(Patience.LIMIT));
    get(charging.reset(FeedOffset.beginning()));
    AppendBatchResult later = get(payments.append("18", new ChargeRequested(5)));
    get(charging.awaitHandled(later, Patience.LIMIT));
    get(charging.awaitCaughtUp(Patience.LIMIT));

    assertThat(keys).containsExactly("17", "17", "18");
    assertThat(get(payments.read("17")).payloads())
        .containsExactly(new ChargeRequested(30), new RecordOutcome(true));
  }

  @Test
  void existingAccountsGetTheirKeysAndDuplicatesAreNamed() {
    TypedStreams<Object> streams = store.streams("Account", Object.class);
    Map.of("1", "ada", "2", "bob", "3", "ada")
        .forEach((id, email) -> get(streams.append(id, new EmailSet(email))));
    Rule<ConfirmEmail> confirming =
        new Rule<>((command, email) -> {
          if (!command.email().equals(email)) {
            throw new CommandRefusedException("the address has changed");
          }
          return List.of();
        });
    var accounts = CommandService.of(streams, confirming);
    UniqueKeys emails = get(UniqueKeys.open(store, "Email", "0123456789abcdef", key -> key));
    List<String> ids = List.of("1", "2", "3");

    assertThat(Backfill.claimAll(ids, accounts, emails)).containsExactly("3");
    get(streams.append("3", new EmailSet("cyd")));
    assertThat(Backfill.claimAll(ids, accounts, emails)).isEmpty();
    assertThat(Stream.of("ada", "bob", "cyd").map(key -> get(emails.ownerOf(key)).orElseThrow()))
        .isEqualTo(ids);
  }

  @Test
  @Tag("slow")
  void aProcessSendsAThousandCommandsInParts() {
    Workflows workflows =
        Workflows.builder(store)
            .service(VoidTicket.class, this.<VoidTicket>storingCommands("Ticket"))
            .run(Tickets.VOIDING)
            .start();
    get(store.streams("Concert", CalledOff.class).append("c", new CalledOff(1_000)));
    get(workflows.awaitIdle(Patience.LIMIT));

    List<String> tickets = IntStream.range(0, 1_000).mapToObj(i -> "Ticket|c-" + i).toList();
    assertThat(get(store.getStreamVersions(tickets)).values()).containsOnly(1L);
  }

  @Test
  @Tag("slow")
  void anEventStopsItAfterTheCurrentPart() {
    TypedStreams<Object> concerts = store.streams("Concert", Object.class);
    get(concerts.append("c", new CalledOff(600), new Reinstated()));
    Workflows workflows =
        Workflows.builder(store)
            .service(VoidTicket.class, this.<VoidTicket>storingCommands("Ticket"))
            .run(Tickets.VOIDING)
            .start();
    get(workflows.awaitIdle(Patience.LIMIT));

    List<String> tickets = IntStream.range(0, 600).mapToObj(i -> "Ticket|c-" + i).toList();
    assertThat(get(store.getStreamVersions(tickets)).values())
        .filteredOn(it -> it > 0)
        .hasSize(100);
  }
}
