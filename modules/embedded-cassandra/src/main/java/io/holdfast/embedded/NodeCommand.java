// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import io.holdfast.embedded.child.NodeMain;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command line of a node. */
final class NodeCommand {

  private NodeCommand() {}

  /**
   * The program and its arguments.
   *
   * @param replacing whether the node had data that was deleted, and gets it from the others
   * @param ringDelay how long the node waits for news from the others
   */
  static List<String> of(
      JavaInstallation java,
      List<Path> jars,
      NodeFolder folder,
      NodeSettings settings,
      boolean replacing,
      Duration ringDelay)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(java.executable().toString());
    command.addAll(options("jvm.options"));
    command.addAll(options(java.feature() == 11 ? "jvm11.options" : "jvm17.options"));
    // The heap grows when needed: most nodes in tests never need all of it.
    command.add("-Xms" + settings.heapMebibytes() / 4 + "m");
    command.add("-Xmx" + settings.heap());
    if (settings.disposable()) {
      command.addAll(options("jvm-disposable.options"));
    }
    command.addAll(settings.jvmOptions());
    command.addAll(agent(jars));
    command.addAll(properties(folder, settings));
    command.add("-Dcassandra.ring_delay_ms=" + ringDelay.toMillis());
    if (replacing) {
      // Without effect once the new node has all its data.
      command.add("-Dcassandra.auto_bootstrap=true");
      command.add(
          "-Dcassandra.replace_address_first_boot=" + settings.ring().address().getHostAddress());
    }
    command.add("-cp");
    command.add(classPath(jars, folder));
    command.add(NodeMain.class.getName());
    return command;
  }

  private static List<String> options(String resource) throws IOException {
    return ConfigFiles.resource(resource)
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("-"))
        .toList();
  }

  /** The Java agent with which Cassandra measures its memtables. */
  private static List<String> agent(List<Path> jars) {
    return jars.stream()
        .filter(jar -> String.valueOf(jar.getFileName()).startsWith("jamm-"))
        .map(jar -> "-javaagent:" + jar)
        .toList();
  }

  private static List<String> properties(NodeFolder folder, NodeSettings settings) {
    int nodes = settings.ring().nodes();
    String address = settings.address().getHostAddress();
    return List.of(
        // Only with com.sun.management.jmxremote.port among the JVM options is there a port at all.
        "-Dcom.sun.management.jmxremote.host=" + address,
        "-Djava.rmi.server.hostname=" + address,
        "-D" + NodeMain.PARENT_PID + "=" + ProcessHandle.current().pid(),
        "-D" + NodeMain.LOCK_FILE + "=" + folder.file("node.lock"),
        "-Djava.io.tmpdir=" + folder.file("tmp"),
        "-Dlogback.configurationFile=" + folder.file("conf", "logback.xml").toUri(),
        "-Dcassandra.config=" + folder.file("conf", "cassandra.yaml").toUri(),
        "-Dcassandra-rackdc.properties="
            + folder.file("conf", "cassandra-rackdc.properties").toUri(),
        "-Dcassandra.storagedir=" + folder.path(),
        "-Dcassandra.logdir=" + folder.file("logs"),
        // A single node has no other nodes to tell.
        "-Dcassandra.shutdown_announce_in_ms=" + (nodes == 1 ? 0 : 1_000),
        // The smallest numbers of replicas for Cassandra's own tables that work in a cluster of any
        // size.
        "-Dcassandra.system_distributed.default_rf=" + Math.min(3, nodes),
        "-Dcassandra.system_traces.default_rf=" + Math.min(2, nodes));
  }

  private static String classPath(List<Path> jars, NodeFolder folder) {
    return Stream.concat(Stream.of(folder.file("child"), folder.file("conf")), jars.stream())
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }
}
