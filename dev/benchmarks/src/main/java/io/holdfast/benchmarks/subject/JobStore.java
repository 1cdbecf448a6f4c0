// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.Database;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/** A node of a {@link JobSubject}, with tables of its own. Not thread-safe. */
public interface JobStore extends AutoCloseable {
  /** Enough streams to use each of the 100 shards. */
  int PRIMED_STREAMS = 500;

  ActorSystem<?> system();

  /**
   * Prepares the appends of a case, so that they wait for no table and no shard.
   *
   * @param name of the case; it is used once in a store
   */
  Appends.Streams prepareWriting(String name) throws Exception;

  /** Like {@link #prepareWriting}, with streams for at least these uses. */
  Map<Use, Use.Streams> prepareUses(String name, Set<Use> uses) throws Exception;

  /** One subscriber for the future events of a case that earlier nodes have written, too. */
  default Source<Delivered, NotUsed> followFromNow(String name) throws Exception {
    return follow(name, 1).get(0);
  }

  /** Subscribers that share the future events of a prepared case. */
  List<Source<Delivered, NotUsed>> follow(String name, int subscribers) throws Exception;

  /** The events of the store's only case so far. Returns when a query can see all of them. */
  Source<Delivered, NotUsed> rebuild(String name) throws Exception;

  /** The same events, read from their streams. */
  default Source<Delivered, NotUsed> streamsFirst() {
    throw new UnsupportedOperationException("only Holdfast has streamsFirst()");
  }

  /** The longest time for which the configuration holds an event back from subscribers. */
  default Duration delay() {
    return Duration.ZERO;
  }

  /** The database of this store. */
  Database database();

  @Override
  void close();
}
