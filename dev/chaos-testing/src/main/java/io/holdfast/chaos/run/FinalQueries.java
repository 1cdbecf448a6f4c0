// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Asks how far queries show each stream when all is over. A query does not use the stream's actor,
 * whose recovery would log what the feed lacks. The history has one operation for each stream, with
 * all its retries. One without an answer fails the run.
 */
final class FinalQueries {
  private static final int AT_A_TIME = 16;

  /** When no query has succeeded for that long, the rest is given up. */
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final int PAUSE_MILLIS = 200;

  private FinalQueries() {}

  /** The version of the last event of each stream; 0 if it has none. */
  static Map<String, Long> run(
      Collection<String> streams, Workload workload, Random random, Progress progress)
      throws InterruptedException {
    Map<String, Long> shown = new HashMap<>();
    Queue<String> left = new ArrayDeque<>(streams);
    Map<String, Long> numbers = new HashMap<>();
    Map<String, Outcome> outcomes = new HashMap<>();
    for (String stream : streams) {
      numbers.put(
          stream, workload.history().invoke("query-" + stream, new Operation.Query(stream)));
    }
    long answeredAt = System.nanoTime();
    while (!left.isEmpty() && System.nanoTime() - answeredAt < LIMIT.toNanos()) {
      Map<String, CompletableFuture<Outcome>> asked = new HashMap<>();
      Optional<AppProcess> application = workload.applications().any(random);
      while (application.isPresent() && !left.isEmpty() && asked.size() < AT_A_TIME) {
        String stream = left.remove();
        asked.put(stream, Client.ask(application.get(), new Operation.Query(stream)));
      }
      int before = shown.size();
      asked.forEach((stream, answer) -> {
        Outcome outcome = answer.join();
        outcomes.put(stream, outcome);
        if (outcome instanceof Outcome.Ok ok && ok.result() instanceof Result.Version last) {
          shown.put(stream, last.version());
        } else {
          left.add(stream);
        }
      });
      if (shown.size() > before) {
        answeredAt = System.nanoTime();
      } else {
        Thread.sleep(PAUSE_MILLIS);
      }
      progress.sayIfSilent(String.format(Locale.ROOT, "%,d queries are left", left.size()));
    }
    Outcome unasked = new Outcome.Unavailable("no application was asked in time");
    numbers.forEach((stream, number) ->
        workload.history().complete(number, outcomes.getOrDefault(stream, unasked)));
    if (!left.isEmpty()) {
      progress.say("no query has an answer for these streams: " + left);
    }
    return shown;
  }
}
