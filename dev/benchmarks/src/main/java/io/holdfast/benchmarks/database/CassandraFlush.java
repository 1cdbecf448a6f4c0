// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.holdfast.benchmarks.harness.ClassPaths;
import java.io.IOException;

/**
 * Writes Cassandra's memtables to disk, as {@code nodetool flush} does, but without a port for JMX:
 * Cassandra's JVM loads {@code FlushAgent}.
 */
public final class CassandraFlush {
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
}
