// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.app.Diary;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lets a persistent actor persist and delete events, and moves it between the applications. */
final class DiaryClient extends Client {
  private static final int LARGEST_PERSIST = 3;
  private static final int LONGEST = 60;

  private final List<String> used;
  private final long keptMillis;
  private int diaries;
  private long events;
  private @Nullable AppProcess application;

  /**
   * @param used where the ids of its actors are noted; thread-safe
   * @param keptMillis how long the feed keeps deleted events
   */
  DiaryClient(int number, Workload workload, List<String> used, long keptMillis, Random random) {
    super(Diary.PREFIX + number, workload, random);
    this.used = used;
    this.keptMillis = keptMillis;
    used.add(diary());
  }

  private String diary() {
    return name() + "-" + diaries;
  }

  @Override
  void step() throws InterruptedException {
    AppProcess where =
        application == null || random().nextInt(5) == 0 ? anyApplication() : application;
    application = null;
    if (perform(where, new Operation.Recover(diary())) instanceof Outcome.Ok ok
        && ok.result() instanceof Result.Recovered recovered) {
      application = where;
      change(where, recovered);
    }
  }

  private void change(AppProcess where, Result.Recovered recovered) throws InterruptedException {
    List<Event> left = recovered.events();
    if (recovered.version() > LONGEST) {
      diaries++;
      used.add(diary());
    } else if (left.size() > 1 && random().nextInt(3) == 0) {
      // The last event stays: it tells the run how long to wait for the consumers.
      long to = left.get(random().nextInt(left.size() - 1)).version();
      perform(where, new Operation.DeleteEvents(diary(), to, keptMillis));
    } else {
      List<String> ids =
          Stream.generate(() -> name() + "-event-" + ++events)
              .limit(1L + random().nextInt(LARGEST_PERSIST))
              .toList();
      perform(where, new Operation.Persist(diary(), ids, recovered.version()));
    }
  }
}
