// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.internal.async.GroupCommit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The requests that an append must wait for, sent with the bare driver. Log rows and fence reads
 * are shared. Thread-safe.
 */
public final class DriverFloor implements AutoCloseable {
  /** The order of the requests. */
  enum Protocol {
    /** Only the event. */
    INSERT,
    /** The log row beside the event, and the fence read after the event. */
    ONE_SYNC,
    /** The event, and then the log row beside the fence read. */
    TWO_SYNCS;

    @Override
    public String toString() {
      return "floor-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private static final int ENTRY_BYTES = 80;

  private final CqlSession session;
  private final PreparedStatement insert;
  private final PreparedStatement select;
  private final AtomicLong numbers = new AtomicLong();
  private final GroupCommit<String> logRows =
      new GroupCommit<>(
          1, Integer.MAX_VALUE, entries -> write("log", entries.size() * ENTRY_BYTES));
  private final GroupCommit<String> fenceReads =
      new GroupCommit<>(1, Integer.MAX_VALUE, entries -> read("inbox"));

  public DriverFloor(Contact cassandra) {
    session = cassandra.connect();
    session.execute(
        "CREATE KEYSPACE floors WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %s}"
            .formatted(cassandra.datacenter(), cassandra.replicas()));
    session.execute(
        "CREATE TABLE floors.items (id text, nr bigint, data blob, PRIMARY KEY (id, nr))");
    insert = session.prepare("INSERT INTO floors.items (id, nr, data) VALUES (?, ?, ?)");
    select = session.prepare("SELECT * FROM floors.items WHERE id = ?");
  }

  Figures measure(Protocol protocol, LatencyCase load, Duration window) throws Exception {
    int bytes = load.events() * EventWriter.EVENT_BYTES;
    return load.runClients(
        window,
        client -> {
          String stream =
              load.createsStreams() ? "new-" + numbers.incrementAndGet() : "client-" + client;
          return load.createsStreams() && protocol != Protocol.INSERT
              ? write(stream, 0)
                  .thenCompose(born -> read(stream))
                  .thenCompose(alone -> append(protocol, stream, bytes))
              : append(protocol, stream, bytes);
        });
  }

  Figures measureFixedRate(Protocol protocol, int perSecond, Duration window) throws Exception {
    return FixedRate.measureAlone(
        perSecond, window, stream -> append(protocol, "client-" + stream, EventWriter.EVENT_BYTES));
  }

  private CompletionStage<Void> append(Protocol protocol, String stream, int bytes) {
    CompletionStage<Void> event = write(stream, bytes);
    if (protocol == Protocol.INSERT) {
      return event;
    }
    CompletionStage<Void> logged =
        protocol == Protocol.ONE_SYNC
            ? logRows.join(stream)
            : event.thenCompose(stored -> logRows.join(stream));
    return event.thenCompose(stored -> fenceReads.join(stream)).thenCompose(passed -> logged);
  }

  public CompletionStage<Void> write(String id, int bytes) {
    return session
        .executeAsync(insert.bind(id, numbers.incrementAndGet(), ByteBuffer.allocate(bytes)))
        .thenAccept(stored -> {});
  }

  private CompletionStage<Void> read(String id) {
    return session.executeAsync(select.bind(id)).thenAccept(rows -> {});
  }

  @Override
  public void close() {
    session.close();
  }
}
