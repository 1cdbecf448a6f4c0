// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Operation.Command;
import io.holdfast.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends bursts of commands to one stock, each through any application. The stock often runs out.
 *
 * <p>A command with an id is retried in the next burst until it is accepted or refused. Some are
 * sent twice at once, and some again after their answer.
 */
final class CommandClient extends Client {
  private static final int FEWEST = 8;
  private static final int MOST = 24;

  /** One of so many commands is a refill. On average, refills cover 60 % of the demand. */
  private static final int REFILLS = 6;

  /** One of so many calls is repeated without need, in each of the two ways. */
  private static final int REPEATS = 10;

  private static final int BACKOFF_MILLIS = 400;

  private final Workload workload;
  private final Stocks stocks;
  private final Set<Command> retries = new LinkedHashSet<>();
  private long commands;

  CommandClient(String name, Workload workload, Stocks stocks, Random random) {
    super(name, workload, random);
    this.workload = workload;
    this.stocks = stocks;
  }

  @Override
  void step() throws InterruptedException {
    List<Command> burst = nextBurst();
    List<CompletableFuture<Outcome>> answers = new ArrayList<>();
    for (Command command : burst) {
      answers.add(begin(workload, name() + "-" + answers.size(), anyApplication(), command));
    }
    boolean isAnyAnswered = false;
    for (int i = 0; i < burst.size(); i++) {
      boolean isAnswered = answers.get(i).join() instanceof Outcome.Ok;
      isAnyAnswered |= isAnswered;
      if (burst.get(i).once() && (!isAnswered || random().nextInt(REPEATS) == 0)) {
        retries.add(burst.get(i));
      }
    }
    if (!isAnyAnswered) {
      Thread.sleep(BACKOFF_MILLIS);
    }
  }

  private List<Command> nextBurst() {
    List<Command> burst = new ArrayList<>(retries);
    retries.clear();
    int size = random().nextInt(FEWEST, MOST + 1);
    while (burst.size() < size) {
      Command command = newCommand();
      burst.add(command);
      if (command.once() && random().nextInt(REPEATS) == 0) {
        burst.add(command);
      }
    }
    return burst;
  }

  private Command newCommand() {
    commands++;
    return new Command(
        stocks.next(),
        name() + "-command-" + commands,
        random().nextInt(REFILLS) == 0 ? 6 : -random().nextInt(1, 4),
        random().nextInt(4) == 0 ? 2 : 1,
        random().nextInt(4) != 0,
        random().nextBoolean());
  }
}
