// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.subject.PeerNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.benchmarks.week.WeekLoad.Sent;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * The process of {@code ./benchmark week} that runs the bare driver and the peer, both with their
 * default settings. Nothing of Holdfast is on its class path.
 */
final class WeekControl {
  static final String DRIVER_KEYSPACE = "bare";
  static final String PEER_KEYSPACE = "peer";

  private static final int PARTITIONS = 100;

  private WeekControl() {}

  record Start(WeekLoad.Start process) implements Worker<WeekCaller> {
    @Override
    public WeekCaller start() throws Exception {
      WeekLoad load = new WeekLoad(process);
      addDriver(load, process.cassandra());
      addPeer(load, process);
      return load;
    }
  }

  private static void addDriver(WeekLoad load, Contact cassandra) {
    try (CqlSession setup = cassandra.connect()) {
      setup.execute(
          "CREATE KEYSPACE bare WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %s}"
              .formatted(cassandra.datacenter(), cassandra.replicas()));
      setup.execute("CREATE TABLE bare.events (id int, nr int, event text, PRIMARY KEY (id, nr))");
    }
    String insert = "INSERT INTO bare.events (id, nr, event) VALUES (?, ?, 'an event')";
    CqlSession plain = connect(cassandra);
    PreparedStatement write = prepare(plain, insert, true);
    PreparedStatement read =
        prepare(
            plain, "SELECT event FROM bare.events WHERE id = ? ORDER BY nr DESC LIMIT 10", true);
    load.add(
        Kind.DRIVER_WRITE,
        8,
        call -> new Sent(plain.executeAsync(write.bind(call % PARTITIONS, call))));
    load.add(
        Kind.DRIVER_READ, 8, call -> new Sent(plain.executeAsync(read.bind(call % PARTITIONS))));
    // The timeout of a conditional write can close its connection, which must not fail the others.
    CqlSession own = connect(cassandra);
    PreparedStatement conditional = prepare(own, insert + " IF NOT EXISTS", false);
    load.add(
        Kind.DRIVER_CONDITIONAL,
        2,
        call -> new Sent(own.executeAsync(conditional.bind(-1 - call % PARTITIONS, call))));
  }

  private static CqlSession connect(Contact cassandra) {
    return CqlSession.builder()
        .addContactPoint(new InetSocketAddress(cassandra.host(), cassandra.port()))
        .withLocalDatacenter(cassandra.datacenter())
        .build();
  }

  private static PreparedStatement prepare(CqlSession session, String cql, boolean isIdempotent) {
    return session.prepare(
        SimpleStatement.newInstance(cql)
            .setConsistencyLevel(DefaultConsistencyLevel.LOCAL_QUORUM)
            .setIdempotent(isIdempotent));
  }

  private static void addPeer(WeekLoad load, WeekLoad.Start start) throws Exception {
    // The default timeouts are too short to create the tables, so another system does that.
    try (WriterSystem setup = PeerNode.start(start.cassandra(), PEER_KEYSPACE, "")) {
      new WeekActors(setup.system(), load, "setup", Kind.PEER_STOPPED_ACTOR)
          .persist(0)
          .answer()
          .toCompletableFuture()
          .get(2, TimeUnit.MINUTES);
    }
    WriterSystem peer =
        WriterSystem.start(
            start.cassandra(),
            "peer",
            """
            pekko.persistence.journal.plugin = "pekko.persistence.cassandra.journal"
            pekko.persistence.cassandra.journal.keyspace = %s
            """
                .formatted(PEER_KEYSPACE));
    WeekActors actors = new WeekActors(peer.system(), load, start.name(), Kind.PEER_STOPPED_ACTOR);
    load.add(Kind.PEER_PERSIST, 4, actors::persist);
    load.add(Kind.PEER_ACTOR_START, 1, actors::start);
  }
}
