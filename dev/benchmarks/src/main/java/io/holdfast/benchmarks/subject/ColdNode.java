// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Progress;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.load.WorkloadConsumer;
import io.holdfast.benchmarks.load.WorkloadWriter;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;

/** One of several nodes that use the same tables in turn. Each is a cluster of its own. */
public final class ColdNode implements AutoCloseable {
  private static final String NAME = "cold";
  private static final String PRIMER = "primer-";
  private static final int PRIMERS = 64;
  private static final int PRIMER_EVENTS = 3;

  private final JobStore store;
  private final Map<Use, Use.Streams> streams;

  /** Returns when the shards run and the node has written, so that no request waits for a start. */
  public ColdNode(Site site, Set<Use> uses) throws Exception {
    store = site.startNextNode("");
    streams = store.prepareUses(NAME, uses);
    for (Use.Streams used : uses.stream().map(this::streams).distinct().toList()) {
      write(used, PRIMER + UUID.randomUUID() + "-", PRIMERS, PRIMER_EVENTS);
    }
  }

  /** Creates numbered streams with one event in each append, and stops their actors. */
  public static void write(Use.Streams streams, String prefix, int count, int events)
      throws Exception {
    for (int event = 0; event < events; event++) {
      int version = event;
      ClosedLoop.send(
          count,
          WorkloadWriter.IN_FLIGHT,
          stream -> streams.append(prefix + stream, version, StreamEvent.written(1)));
    }
    for (int stream = 0; stream < count; stream++) {
      streams.stop(prefix + stream);
    }
  }

  public Use.Streams streams(Use use) {
    return requireNonNull(streams.get(use));
  }

  /** Lets the database write its memory to disk, and waits until it is idle. */
  public void settle() throws Exception {
    store.database().settle();
  }

  /** Passes all future events to a consumer, and counts them, until the switch is shut down. */
  public SharedKillSwitch follow(Consumer<WorkloadConsumer.Delivered> consumer, Progress delivered)
      throws Exception {
    SharedKillSwitch end = KillSwitches.shared(NAME);
    store
        .followFromNow(NAME)
        .via(end.flow())
        .filterNot(event -> event.stream().contains(PRIMER))
        .runForeach(
            event -> {
              consumer.accept(event);
              delivered.advance();
            },
            store.system())
        .exceptionally(failure -> {
          delivered.fail(failure);
          return null;
        });
    return end;
  }

  /** Stops the node in order. */
  @Override
  public void close() {
    store.close();
  }
}
