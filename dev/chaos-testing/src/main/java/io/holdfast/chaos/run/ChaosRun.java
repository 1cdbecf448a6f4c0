// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.chaos.history.HistoryWriter;
import io.holdfast.chaos.history.Operation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** One run from its start to the history that it leaves. */
public final class ChaosRun {
  private static final Duration PROGRESS = Duration.ofSeconds(5);

  /** How often the judge is asked; it reads the whole history each time. */
  private static final long JUDGMENT_NANOS = Duration.ofSeconds(15).toNanos();

  /** Of so many clients of streams, one makes transfers, and one lets students take courses. */
  private static final int ONE_OF_EACH = 20;

  /** Of so many, one waits for the subscription: that makes the subscription read ahead. */
  private static final int ONE_WAITS = 100;

  /** Of so many, one sends bursts of commands. */
  private static final int ONE_COMMANDS = 100;

  /** How many accounts a transfer uses. */
  private static final int MOST_ACCOUNTS = 3;

  /**
   * The most clients of durable states, and of actors that delete: both need conditional writes.
   */
  private static final int MOST_CONDITIONAL = 6;

  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  private final RunSettings settings;
  private final Predicate<Path> judge;
  private final Tally tally = new Tally();
  private final Progress progress;
  private final Links links = new Links();
  private final Streams streams;
  private final Streams accounts;
  private final Streams schools;
  private final Stocks stocks = new Stocks();
  private final List<String> actors = new CopyOnWriteArrayList<>();
  private final Set<String> states = ConcurrentHashMap.newKeySet();
  private final List<Client> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  private ChaosRun(RunSettings settings, Predicate<Path> judge, PrintWriter out) {
    this.settings = settings;
    this.judge = judge;
    this.progress = new Progress(out, tally);
    int clients = settings.streamClients();
    this.streams = new Streams(Consumers.STREAMS, clients);
    this.accounts =
        new Streams(Consumers.STREAMS + "account-", MOST_ACCOUNTS * clients / ONE_OF_EACH);
    this.schools = new Streams(Consumers.STREAMS + "school-", clients / ONE_OF_EACH);
  }

  /**
   * Runs, and prints how it goes.
   *
   * @param judge is shown the history so far from time to time, and may end the run
   * @return the history
   */
  public static Path run(RunSettings settings, Predicate<Path> judge, PrintWriter out)
      throws IOException, InterruptedException {
    return new ChaosRun(settings, judge, out).run();
  }

  private Path run() throws IOException, InterruptedException {
    Path logs = Files.createDirectories(settings.folder());
    Path file = logs.resolve("history.jsonl");
    settings.planted().writeClasses(logs);
    progress.say("starting %s Cassandra nodes".formatted(settings.replicas()));
    try (Replicas replicas = Replicas.start(settings, links);
        HistoryWriter history = HistoryWriter.create(file, settings.seed(), described(replicas))) {
      run(replicas, history, file);
    } finally {
      // After a failure they may wait for an application.
      threads.forEach(Thread::interrupt);
    }
    return file;
  }

  private void run(Replicas replicas, HistoryWriter history, Path file)
      throws InterruptedException {
    replicas.createTablesOfProjections();
    Path logs = settings.folder();
    Consumers consumers = new Consumers(history, settings.lag());
    try (Applications applications =
            new Applications(
                config(replicas),
                settings,
                replicas.contactPoints(),
                links,
                logs,
                consumers.durable(),
                progress);
        Rebuilds rebuilds = new Rebuilds(history, applications, settings);
        consumers) {
      progress.say(
          "starting %s applications; their logs are in %s"
              .formatted(settings.applications(), logs));
      applications.start(settings.applications());
      awaitOfUse(applications);
      consumers.startReaders(applications, new Random(settings.seed()));
      progress.sayBegin(settings.length());
      settings
          .steps()
          .forEach(step -> progress.say("the run also waits for a " + step.description()));
      Workload workload = new Workload(applications, history, tally, new Pace());
      Config store = config(replicas).getConfig("holdfast");
      Supplier<Tables> tables = () -> new Tables(replicas, store.getString("cassandra.keyspace"));
      startClients(workload, millis(store, "feed.keep-deleted-events", 0));
      int shards = store.getInt("event-store.number-of-shards");
      Probes probes = new Probes(workload, streams, shards);
      Nemesis nemesis =
          Nemesis.start(workload, streams, shards, replicas, tables, links, probes, settings);
      boolean isDecided = disturb(nemesis, rebuilds, history, file);
      if (!isDecided) {
        awaitChanges();
      }
      endClients();
      probes.end();
      consumers.endLag();
      if (isDecided) {
        return;
      }
      progress.say(
          "all faults are repaired; waiting %s s for the last requests"
              .formatted(settings.calm().toSeconds()));
      Thread.sleep(settings.calm().toMillis());
      awaitOfUse(applications);
      List<String> used = new ArrayList<>(streams.used());
      used.addAll(accounts.used());
      used.addAll(schools.used());
      progress.say("waiting until the consumers have all events that queries show");
      List<String> all = new ArrayList<>(used);
      all.addAll(stocks.used());
      all.addAll(actors);
      consumers.awaitShown(
          FinalQueries.run(all, workload, new Random(settings.seed()), progress), progress);
      progress.say(String.format(Locale.ROOT, "reading all %,d streams once more", all.size()));
      Map<String, Long> last =
          new FinalReads(progress)
              .run(
                  used,
                  accounts.used(),
                  stocks.used(),
                  actors,
                  states,
                  new Workload(applications, history, tally, new Pace()));
      progress.say("waiting until feed reader, subscription and projection have all events");
      consumers.awaitEnd(last, progress);
      progress.say("inspecting the writer logs and the kept deletions");
      try (Tables stored = tables.get()) {
        new FinalInspection(stored, millis(store, "feed.retention", Long.MAX_VALUE), progress)
            .run(actors, history);
      }
      progress.say("rebuilding once more, and continuing the earlier rebuilds from their offsets");
      rebuilds.finish(progress);
      progress.say("recorded %s; checking the history".formatted(tally));
    }
  }

  /** For the header of the history: the settings, and what they were tried on. */
  private Map<String, String> described(Replicas replicas) throws IOException {
    Map<String, String> all = new LinkedHashMap<>(settings.described());
    all.put("commit", System.getProperty("holdfast.chaos.commit", ""));
    all.put("cassandra", replicas.version());
    all.put("java", System.getProperty("java.version"));
    all.put("processors", Integer.toString(Runtime.getRuntime().availableProcessors()));
    all.put("machine", Machine.describe());
    return all;
  }

  /** Also what a class path of many libraries would bring is the application's to load. */
  private Config config(Replicas replicas) {
    return ConfigFactory.parseString(settings.overrides())
        .withFallback(ConfigFactory.parseString(settings.planted().settings()))
        .withFallback(ConfigFactory.parseString(settings.applicationSettings()))
        .withFallback(ConfigFactory.parseString(replicas.settings()))
        .withFallback(ConfigFactory.parseResources("chaos-app.conf"));
  }

  private static long millis(Config store, String path, long ifOff) {
    return switch (store.getString(path)) {
      case "off" -> ifOff;
      case "forever" -> Long.MAX_VALUE;
      default -> store.getDuration(path).toMillis();
    };
  }

  private void awaitOfUse(Applications applications) throws InterruptedException {
    long since = System.nanoTime();
    while (!applications.allAreOfUse()) {
      if (System.nanoTime() - since > START_TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "the applications have not started within %s minutes; their logs are in %s"
                .formatted(START_TIMEOUT.toMinutes(), settings.folder()));
      }
      Thread.sleep(200);
    }
  }

  private void startClients(Workload workload, long keptMillis) {
    Random seeds = new Random(settings.seed());
    for (int i = 1; i <= settings.streamClients(); i++) {
      clients.add(streamClient(i, workload, new Random(seeds.nextLong())));
    }
    for (int i = 1; i <= settings.actorClients(); i++) {
      clients.add(
          new ActorClient(
              "actors-" + i,
              workload,
              actors,
              settings.claimsEachBatch(),
              new Random(seeds.nextLong())));
    }
    for (int i = 1; i <= Math.min(settings.actorClients(), MOST_CONDITIONAL); i++) {
      clients.add(new DiaryClient(i, workload, actors, keptMillis, new Random(seeds.nextLong())));
      clients.add(new StateClient(i, workload, states, new Random(seeds.nextLong())));
    }
    for (Client client : clients) {
      Thread thread = new Thread(() -> client.run(settings.rest()), client.name());
      thread.start();
      threads.add(thread);
    }
  }

  private Client streamClient(int number, Workload workload, Random random) {
    String name = "client-" + number;
    // Each wait for a subscription that stands still would read all events that it lacks.
    if (number % ONE_WAITS == 3 && settings.lag().isZero()) {
      return new WaitingClient(name, workload, streams, random);
    }
    if (number % ONE_COMMANDS == 4) {
      return new CommandClient(name, workload, stocks, random);
    }
    return switch (number % ONE_OF_EACH) {
      case 1 -> new TransferClient(name, workload, accounts, random);
      case 2 -> new CourseClient(name, workload, schools, random);
      default -> new StreamClient(name, workload, streams, random);
    };
  }

  /** Returns whether the judge has ended the run. */
  private boolean disturb(Nemesis nemesis, Rebuilds rebuilds, HistoryWriter history, Path file)
      throws InterruptedException {
    long begin = System.nanoTime();
    long end = begin + settings.length().toNanos();
    long judgedAt = begin;
    boolean isDecided = false;
    try {
      for (long now = begin;
          (now < end || nemesis.needsMoreTime()) && !isDecided;
          now = System.nanoTime()) {
        long leftMillis = now < end ? (end - now) / 1_000_000 + 1 : Long.MAX_VALUE;
        Thread.sleep(Math.min(PROGRESS.toMillis(), leftMillis));
        history.flush();
        rebuilds.beginIfDue();
        progress.sayCounts(nemesis.recentFaults());
        if (System.nanoTime() - judgedAt > JUDGMENT_NANOS) {
          isDecided = judge.test(file);
          judgedAt = System.nanoTime();
        }
      }
      progress.say(
          String.format(
              Locale.ROOT,
              "%,d operations/s on average; repairing the remaining faults while the clients go on",
              Progress.perSecond(tally.acknowledged(), System.nanoTime() - begin)));
    } finally {
      nemesis.end();
    }
    return isDecided;
  }

  /**
   * Waits until the clients have stored something. On a busy machine, a short run is over before
   * that, and would show nothing.
   */
  private void awaitChanges() throws InterruptedException {
    long since = System.nanoTime();
    while (!hasChanges() && System.nanoTime() - since < START_TIMEOUT.toNanos()) {
      Thread.sleep(200);
    }
  }

  private boolean hasChanges() {
    return (settings.streamClients() == 0 || tally.hasAcknowledged(Operation.Append.class))
        && (settings.actorClients() == 0 || tally.hasAcknowledged(Operation.Persist.class));
  }

  private void endClients() throws InterruptedException {
    clients.forEach(Client::stop);
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
