// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.holdfast.benchmarks.harness.ClassPaths;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Writes Cassandra's memtables to disk, as {@code nodetool flush} does, but without a port for JMX:
 * Cassandra's JVM loads this class as an agent. Public only because that JVM calls it.
 */
public final class CassandraFlush {
  private static final String[] SIGNATURE = {String.class.getName(), String[].class.getName()};

  private CassandraFlush() {}

  /** Returns when the memtables of a process are written. */
  public static void of(long processId) throws IOException {
    try {
      VirtualMachine cassandra = VirtualMachine.attach(Long.toString(processId));
      try {
        cassandra.loadAgent(ClassPaths.self().toString());
      } finally {
        cassandra.detach();
      }
    } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
      throw new IOException(
          "Cassandra's process %s cannot be told to flush".formatted(processId), e);
    }
  }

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
