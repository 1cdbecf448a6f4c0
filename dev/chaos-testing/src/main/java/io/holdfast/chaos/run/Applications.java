// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * The application processes of a run, always as many: one that has ended, for whatever reason, is
 * replaced by a new one. They form one cluster. A new one is formed only when all members of the
 * last one have ended. Thread-safe.
 */
final class Applications implements AutoCloseable {
  private static final int POLL_MILLIS = 200;

  private final Config config;
  private final RunSettings run;
  private final List<InetSocketAddress> replicas;
  private final Links links;
  private final Path logs;
  private final Map<String, AppProcess.ConsumerListener> durable;
  private final Progress progress;
  private final List<AppProcess> running = new CopyOnWriteArrayList<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicInteger mostShards = new AtomicInteger();
  private int started;

  /**
   * Starts none yet.
   *
   * @param config what all have in common
   * @param durable consumers that all run by themselves, by their names
   */
  Applications(
      Config config,
      RunSettings run,
      List<InetSocketAddress> replicas,
      Links links,
      Path logs,
      Map<String, AppProcess.ConsumerListener> durable,
      Progress progress) {
    this.config = config;
    this.run = run;
    this.replicas = replicas;
    this.links = links;
    this.logs = logs;
    this.durable = durable;
    this.progress = progress;
  }

  /** Starts so many. */
  void start(int count) {
    for (int i = 0; i < count; i++) {
      add();
    }
    Thread joining = new Thread(this::letJoin, "joining");
    joining.setDaemon(true);
    joining.start();
  }

  /** In the order of their starts; also those that are not of use yet, or frozen. */
  List<AppProcess> running() {
    return List.copyOf(running);
  }

  boolean allAreOfUse() {
    return running.stream().allMatch(AppProcess::isOfUse);
  }

  /**
   * Whether the cluster has recovered from all faults: all are up and reach each other, each has
   * its share of the shards, and every shard that was ever used has a home.
   */
  boolean areSettled() {
    List<AppProcess> all = running();
    IntSummaryStatistics shards =
        all.stream().mapToInt(process -> process.hosting().shards().size()).summaryStatistics();
    int hosted =
        (int) all.stream().flatMap(one -> one.hosting().shards().stream()).distinct().count();
    return hosted >= mostShards.accumulateAndGet(hosted, Math::max)
        && (shards.getMin() > 0 || shards.getMax() <= 1)
        && all.stream()
            .allMatch(
                one -> one.isOfUse() && !one.isEnding() && one.hosting().members() == all.size());
  }

  /** One of those that are of use and healthy; none if there is none. */
  Optional<AppProcess> any(Random random) {
    return any(random, AppProcess::isHealthy);
  }

  /** One of those that are of use and wanted; none if there is none. */
  Optional<AppProcess> any(Random random, Predicate<AppProcess> wanted) {
    List<AppProcess> useful = running.stream().filter(AppProcess::isOfUse).filter(wanted).toList();
    return useful.isEmpty()
        ? Optional.empty()
        : Optional.of(useful.get(random.nextInt(useful.size())));
  }

  private synchronized void replace(AppProcess ended) {
    if (closed.getCount() > 0) {
      progress.say(
          "%s has ended (%s); %s replaces it".formatted(ended.name(), ended.cause(), add().name()));
    }
  }

  private synchronized AppProcess add() {
    started++;
    AppLinks own = new AppLinks(started, replicas, links);
    Config settings =
        ConfigFactory.parseString(own.settings() + "\n" + run.rackSetting(started))
            .withFallback(config);
    AppProcess process =
        AppProcess.start(
            own.name(),
            run.jvmOptions(),
            settings.root().render(ConfigRenderOptions.concise()),
            logs,
            durable);
    running.add(process);
    var _ =
        process
            .ended()
            .thenRunAsync(
                () -> {
                  own.close();
                  // In this order, there is no moment in which all seem to be of use.
                  replace(process);
                  running.remove(process);
                },
                task -> Thread.ofPlatform().daemon().start(task)); // It blocks.
    return process;
  }

  private void letJoin() {
    try {
      while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        List<AppProcess> living =
            running.stream().filter(process -> !process.ended().isDone()).toList();
        List<AppProcess> members = living.stream().filter(AppProcess::isOfUse).toList();
        for (AppProcess process : living) {
          if (process.hasNobodyToJoin()) {
            if (!members.isEmpty()) {
              process.join(members);
            } else if (process.equals(living.get(0))) {
              process.join(List.of(process));
            }
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void close() {
    closed.countDown();
    running.forEach(AppProcess::kill);
  }
}
