// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.query.HoldfastReadJournal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The main class of an application process. The first line on its standard input is its
 * configuration, each later one a {@link Request}; each line on its standard output is a {@link
 * Reply}. It logs to its standard error, and ends with its standard input.
 */
public final class AppMain {

  private final ActorSystem<Void> system;
  private final MovedClock clock;
  private final PrintStream output;
  private final DrawnIds ids = new DrawnIds();
  private final Map<String, ActorRef<NotebookHost.Message>> notebooks = new ConcurrentHashMap<>();
  private final Set<String> runningDiaries = ConcurrentHashMap.newKeySet();
  private final Deliveries deliveries = new Deliveries(this::say);
  private volatile @Nullable EventStore store;
  private volatile @Nullable StoreOperations operations;

  private AppMain(ActorSystem<Void> system, MovedClock clock, PrintStream output) {
    this.system = system;
    this.clock = clock;
    this.output = output;
  }

  /** Runs a process; without arguments. */
  public static void main(String[] arguments) {
    PrintStream output = System.out;
    System.setOut(System.err);
    try (BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      Config config =
          ConfigFactory.parseString(input.readLine()).withFallback(ConfigFactory.load());
      MovedClock clock = new MovedClock();
      ActorSystemSetup setup =
          ActorSystemSetup.create(BootstrapSetup.create(config.resolve()), new JournalSetup(clock));
      new AppMain(ActorSystem.create(Behaviors.empty(), "chaos", setup), clock, output)
          .serve(input);
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(AppMain.class).error("the process has failed", e);
      output.println(Lines.write(new Reply.Ending("it has failed: " + e)));
      output.flush();
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private void serve(BufferedReader input) throws IOException {
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "say-why", this::sayWhyEnding);
    cluster().registerOnMemberUp(this::startStore);
    say(new Reply.Listening(cluster().selfAddress().toString()));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Request request = Lines.read(line, Request.class);
      if (request instanceof Request.Join join) {
        join(join.addresses());
      } else if (request instanceof Request.Perform perform) {
        perform(perform.operation())
            .thenAccept(outcome -> say(new Reply.Performed(perform.number(), outcome)));
      } else if (request instanceof Request.Follow follow) {
        follow(follow);
      } else if (request instanceof Request.MoveClock move) {
        clock.move(move.aheadMillis(), move.percent());
      } else if (request instanceof Request.Delivered delivered) {
        deliveries.recorded(delivered.number());
      }
    }
  }

  private CompletionStage<Done> sayWhyEnding() {
    CoordinatedShutdown.Reason reason =
        CoordinatedShutdown.get(system).getShutdownReason().orElseThrow();
    say(
        new Reply.Ending(
            reason.equals(CoordinatedShutdown.clusterDowningReason())
                ? "the split brain resolver has downed it"
                : "Pekko has shut down: " + reason));
    return CompletableFuture.completedFuture(Done.done());
  }

  private void say(Reply reply) {
    String line = Lines.write(reply);
    synchronized (output) {
      output.println(line);
      output.flush();
    }
  }

  private Cluster cluster() {
    return Cluster.get(Adapter.toClassic(system));
  }

  private void join(List<String> addresses) {
    cluster().joinSeedNodes(addresses.stream().map(AddressFromURIString::parse).toList());
  }

  private void startStore() {
    EventStore started =
        EventStore.builder(system)
            .serializer(Sales.serializer())
            .clock(clock)
            .idGenerator(ids)
            .start();
    store = started;
    operations =
        new StoreOperations(started, ids, DurableConsumers.start(system, started, deliveries));
    new HostingReports(Adapter.toClassic(system), this::say).start();
    awaitReady(started);
  }

  /** Asks again after each failure, since Cassandra may be away for longer than one call waits. */
  private void awaitReady(EventStore started) {
    started
        .ready()
        .whenComplete((ready, failure) -> {
          if (failure == null) {
            say(new Reply.Joined());
          } else {
            awaitReady(started);
          }
        });
  }

  private CompletionStage<Outcome> perform(Operation operation) {
    StoreOperations running = operations;
    if (running == null) {
      return CompletableFuture.completedFuture(
          new Outcome.Unavailable("the process has not joined its cluster"));
    }
    if (operation instanceof Operation.OnState onState) {
      return new States(system).perform(onState);
    }
    boolean isDiary = operation.stream().startsWith(Diary.PREFIX);
    if (operation instanceof Operation.Persist
        || operation instanceof Operation.Recover
        || operation instanceof Operation.DeleteEvents) {
      if (isDiary) {
        return useDiary(operation);
      }
      CompletableFuture<Outcome> answer = new CompletableFuture<>();
      notebook(operation.stream()).tell(new NotebookHost.Perform(operation, answer));
      return answer;
    }
    if (operation instanceof Operation.Read read && (isDiary || Notebook.isOne(read.stream()))) {
      return readNotebook(read);
    }
    if (operation instanceof Operation.Query) {
      return query(operation.stream());
    }
    return running.perform(operation);
  }

  /** Runs one actor for each id at a time, also if a client has given up waiting. */
  private CompletionStage<Outcome> useDiary(Operation operation) {
    return runningDiaries.add(operation.stream())
        ? Diary.perform(system, operation)
            .whenComplete((outcome, failure) -> runningDiaries.remove(operation.stream()))
        : CompletableFuture.completedFuture(new Outcome.Unavailable("the actor is busy"));
  }

  private HoldfastReadJournal queries() {
    return PersistenceQuery.get(Adapter.toClassic(system))
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
  }

  private CompletionStage<Outcome> query(String stream) {
    return queries()
        .currentEventsByPersistenceId(stream, 1, Long.MAX_VALUE)
        .runFold(0L, (last, envelope) -> envelope.sequenceNr(), system)
        .thenApply(last -> Outcome.ok(new Result.Version(last)))
        .exceptionally(failure -> new Outcome.Unavailable(failure.toString()));
  }

  /** All that is stored, without the actor. */
  private CompletionStage<Outcome> readNotebook(Operation.Read read) {
    return queries()
        .currentEventsByPersistenceId(read.stream(), read.from(), read.to())
        .map(envelope -> new Event(envelope.sequenceNr(), (String) envelope.event()))
        .runWith(Sink.seq(), system)
        .thenApply(events ->
            Outcome.ok(
                new Result.Events(
                    events.isEmpty() ? -1 : events.get(events.size() - 1).version(), 0, events)))
        .exceptionally(failure -> new Outcome.Unavailable(failure.toString()));
  }

  private ActorRef<NotebookHost.Message> notebook(String persistenceId) {
    return notebooks.computeIfAbsent(
        persistenceId,
        id -> system.systemActorOf(NotebookHost.create(id), "notebook-" + id, Props.empty()));
  }

  private void follow(Request.Follow follow) {
    EventStore running = store;
    if (running == null) {
      say(new Reply.FollowEnded(follow.consumer(), "the process has not joined its cluster"));
      return;
    }
    new Readers(system, running, queries(), new States(system), deliveries, this::say)
        .follow(follow);
  }
}
