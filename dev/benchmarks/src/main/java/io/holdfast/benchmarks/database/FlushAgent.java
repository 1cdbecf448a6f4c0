// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import java.lang.management.ManagementFactory;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** The agent of {@code CassandraFlush}. Public only because Cassandra's JVM calls it. */
public final class FlushAgent {
  private static final String[] SIGNATURE = {String.class.getName(), String[].class.getName()};

  private FlushAgent() {}

  /** Runs in Cassandra's process. The manifest of this program's jar names this class. */
  public static void agentmain(String options) throws JMException {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName storage = new ObjectName("org.apache.cassandra.db:type=StorageService");
    for (Object keyspace : (List<?>) server.getAttribute(storage, "NonSystemKeyspaces")) {
      flush(server, storage, keyspace);
    }
    // Conditional writes of all keyspaces.
    flush(server, storage, "system", "paxos");
  }

  private static void flush(
      MBeanServer server, ObjectName storage, Object keyspace, String... tables)
      throws JMException {
    server.invoke(storage, "forceKeyspaceFlush", new Object[] {keyspace, tables}, SIGNATURE);
  }
}
