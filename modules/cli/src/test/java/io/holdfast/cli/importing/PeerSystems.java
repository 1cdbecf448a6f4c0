// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.typesafe.config.ConfigFactory;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.apache.pekko.actor.ActorSystem;

/** Actor systems that run on pekko-persistence-cassandra, or on Holdfast after a move. */
final class PeerSystems {
  private PeerSystems() {}

  static ActorSystem start(
      CassandraExtension cassandra, String plugins, String snapshots, String old, String keyspace) {
    String settings =
        String.format(
            Locale.ROOT,
            """
            pekko.persistence {
              journal.plugin = "%1$s.journal"
              snapshot-store.plugin = "%1$s.%2$s"
              cassandra {
                journal = ${patient} { keyspace = "%3$s", target-partition-size = 7 }
                journal.support-all-persistence-ids = off
                snapshot = ${patient} { keyspace = "%3$s_snapshot" }
                cleanup { dry-run = off, operation-timeout = 150 s }
                query.refresh-interval = 200 ms
                events-by-tag {
                  tag-write-timeout = 150 s
                  eventual-consistency-delay = 200 ms
                  first-time-bucket = "%5$s"
                }
              }
            }
            patient {
              keyspace-autocreate = on
              tables-autocreate = on
              circuit-breaker.call-timeout = 150 s
              recovery-event-timeout = 180 s
            }
            holdfast.cassandra { keyspace = "%4$s", connect.timeout = 60 s }
            # Some histories delete events beyond their snapshots, which the old plugin allows.
            holdfast.recovery.accept-deleted-events = ["*"]
            holdfast {
              journal { circuit-breaker.call-timeout = 150 s, recovery-event-timeout = 180 s }
              snapshot-store.circuit-breaker.call-timeout = 150 s
            }
            pekko.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 5 minutes
            pekko.projection.jdbc {
              dialect = h2-dialect
              blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 1
            }
            pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
            datastax-java-driver {
              basic.request.timeout = 60 s
              profiles.holdfast.basic.request.timeout = 60 s
              advanced {
                connection { connect-timeout = 60 s, init-query-timeout = 60 s }
                control-connection.timeout = 60 s
                netty.io-group.shutdown.quiet-period = 0
                netty.admin-group.shutdown.quiet-period = 0
              }
            }
            """,
            plugins,
            snapshots,
            old,
            keyspace,
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HH:mm", Locale.ROOT)
                .format(LocalDateTime.now(ZoneOffset.UTC).minusHours(1)));
    return ActorSystem.create(
        "test",
        ConfigFactory.load(ConfigFactory.parseString(settings).withFallback(cassandra.config())));
  }

  static void stop(ActorSystem system) throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }
}
