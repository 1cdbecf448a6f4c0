// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.app.Request;
import io.holdfast.chaos.history.HistoryWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Reads all events with {@code streamsFirst()}, again and again. Each rebuild keeps its last
 * offset, and continues there at the end of the run, when retention has overtaken the older
 * offsets. Not thread-safe.
 */
final class Rebuilds implements AutoCloseable {
  /** Each one records all events, so their number must not grow with the length of the run. */
  private static final int MOST_UNDER_FAULTS = 8;

  private final HistoryWriter history;
  private final Applications applications;
  private final Random random;
  private final long intervalNanos;
  private final List<FeedReader> all = new ArrayList<>();
  private long begunAt = System.nanoTime();

  Rebuilds(HistoryWriter history, Applications applications, RunSettings settings) {
    this.history = history;
    this.applications = applications;
    this.random = new Random(settings.seed());
    this.intervalNanos = settings.length().toNanos() / MOST_UNDER_FAULTS;
  }

  /** Must be called every few seconds while the faults last. */
  void beginIfDue() {
    if (System.nanoTime() - begunAt > intervalNanos && !isReading()) {
      begin();
    }
  }

  private void begin() {
    begunAt = System.nanoTime();
    ConsumerLog log =
        new ConsumerLog(
            "rebuild-" + (all.size() + 1), "rebuild", "", new Lag(Duration.ZERO, 0), history);
    FeedReader reader = new FeedReader(log, Request.Reading.REBUILD, applications, random);
    all.add(reader);
    reader.start();
  }

  private boolean isReading() {
    return all.stream().anyMatch(FeedReader::isRunning);
  }

  /** Continues all, begins a last one, and waits until they have ended or come to a halt. */
  void finish(Progress progress) throws InterruptedException {
    all.stream().filter(reader -> !reader.isRunning()).forEach(FeedReader::start);
    begin();
    Consumers.awaitUnlessHalted(
        all.stream().map(FeedReader::log).toList(), () -> !isReading(), history, progress);
  }

  /** Records nothing more. */
  @Override
  public void close() {
    all.forEach(reader -> reader.log().end());
  }
}
