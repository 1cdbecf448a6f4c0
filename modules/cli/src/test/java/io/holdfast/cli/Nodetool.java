// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.test.Jmx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.management.Attribute;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import javax.management.remote.JMXConnector;

/** Does what {@code nodetool} does. The embedded Cassandra lacks libraries of that tool. */
public final class Nodetool {
  private static final String STORAGE = "type=StorageService";

  private final Jmx jmx = new Jmx();

  /** The JVM options that each node needs. A disposable node would register no MBeans. */
  public List<String> jvmOptions() {
    List<String> options = new ArrayList<>(jmx.jvmOptions());
    options.add("-Dorg.apache.cassandra.disable_mbean_registration=false");
    return options;
  }

  /**
   * Runs a command line of {@code nodetool}.
   *
   * @param words those after the program's name
   */
  public void run(EmbeddedCassandra node, List<String> words) throws Exception {
    String line = String.join(" ", words);
    String last = words.get(words.size() - 1);
    if (line.matches("snapshot -t \\S+ (\\w+|-kt \\S+)")) {
      snapshot(node, words.get(2), last.split(",", -1));
    } else if (line.matches("import --copy-data \\w+ \\w+ .+")) {
      importFiles(node, words.get(2), words.get(3), Set.of(last));
    } else if (line.matches("repair -full \\w+")) {
      repair(node, last);
    } else if (line.matches("flush \\w+")) {
      invoke(
          node,
          STORAGE,
          "forceKeyspaceFlush",
          new Object[] {last, new String[0]},
          String.class.getName(),
          String[].class.getName());
    } else if (line.matches("garbagecollect -g CELL \\w+")) {
      Object[] values = {"CELL", 1, last, new String[0]};
      String text = String.class.getName();
      assertThat(
              invoke(
                  node,
                  STORAGE,
                  "garbageCollect",
                  values,
                  text,
                  "int",
                  text,
                  String[].class.getName()))
          .isEqualTo(0);
    } else if (line.equals("disablegossip")) {
      invoke(node, STORAGE, "stopGossiping", new Object[0]);
    } else if (line.matches("removenode \\S+")) {
      invoke(node, STORAGE, "removeNode", new Object[] {last}, String.class.getName());
    } else {
      throw new AssertionError("not a known form of nodetool: " + line);
    }
  }

  /** Streams a table's files to their replicas, with the loader of {@code sstableloader}. */
  public void load(EmbeddedCassandra node, String folder) throws Exception {
    invoke(node, STORAGE, "bulkLoad", new Object[] {folder}, String.class.getName());
  }

  /** An attribute of the node's {@code StorageService}, such as {@code SchemaVersion}. */
  public Object get(EmbeddedCassandra node, String attribute) throws Exception {
    try (JMXConnector connector = jmx.connect(node.contactPoint().getAddress())) {
      return connector.getMBeanServerConnection().getAttribute(name(STORAGE), attribute);
    }
  }

  /** Whether the node's failure detector has missed the heartbeats of another node for too long. */
  boolean missesHeartbeats(EmbeddedCassandra node) throws Exception {
    ObjectName detector = new ObjectName("org.apache.cassandra.net:type=FailureDetector");
    try (JMXConnector connector = jmx.connect(node.contactPoint().getAddress())) {
      var server = connector.getMBeanServerConnection();
      double threshold = (Double) server.getAttribute(detector, "PhiConvictThreshold");
      return ((TabularData) server.getAttribute(detector, "PhiValues"))
          .values().stream().anyMatch(row -> (Double) ((CompositeData) row).get("PHI") > threshold);
    }
  }

  /** Changes a guardrail, such as {@code DropTruncateTableEnabled}. */
  public void setGuardrail(EmbeddedCassandra node, String guardrail, Object value)
      throws Exception {
    try (JMXConnector connector = jmx.connect(node.contactPoint().getAddress())) {
      connector
          .getMBeanServerConnection()
          .setAttribute(name("type=Guardrails"), new Attribute(guardrail, value));
    }
  }

  /**
   * @param tables a keyspace, or tables as {@code keyspace.table}
   */
  void snapshot(EmbeddedCassandra node, String name, String... tables) throws Exception {
    invoke(
        node,
        STORAGE,
        "takeSnapshot",
        new Object[] {name, new HashMap<>(), tables},
        String.class.getName(),
        Map.class.getName(),
        String[].class.getName());
  }

  void importFiles(EmbeddedCassandra node, String keyspace, String table, Set<String> folders)
      throws Exception {
    String flag = boolean.class.getName();
    assertThat(
            invoke(
                node,
                "type=Tables,keyspace=%s,table=%s".formatted(keyspace, table),
                "importNewSSTables",
                new Object[] {folders, true, true, true, true, true, false, /* copyData= */ true},
                Set.class.getName(),
                flag,
                flag,
                flag,
                flag,
                flag,
                flag,
                flag))
        .isEqualTo(List.of());
  }

  /** Runs a full repair of all ranges of the node. */
  public void repair(EmbeddedCassandra node, String keyspace) throws Exception {
    jmx.repair(node.contactPoint().getAddress(), keyspace);
  }

  private static ObjectName name(String bean) throws MalformedObjectNameException {
    return new ObjectName("org.apache.cassandra.db:" + bean);
  }

  private Object invoke(
      EmbeddedCassandra node, String bean, String operation, Object[] values, String... types)
      throws Exception {
    try (JMXConnector connector = jmx.connect(node.contactPoint().getAddress())) {
      return connector.getMBeanServerConnection().invoke(name(bean), operation, values, types);
    }
  }
}
