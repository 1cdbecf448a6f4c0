// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import io.holdfast.test.KubernetesApi;
import io.holdfast.test.ViolatedInvariants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Runs JVMs as pods, each at its own loopback address. They resolve names from a file, never by
 * DNS.
 */
final class Kubelet implements AutoCloseable {
  static final int MANAGEMENT = 7626;
  static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  private final Path folder;
  private final Path hosts;
  private final KubernetesApi api;
  private final List<Pod> pods = new ArrayList<>();

  Kubelet(Path folder) throws Exception {
    this.folder = folder;
    this.hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    this.api = new KubernetesApi(folder.resolve("account"));
  }

  /**
   * Starts a process.
   *
   * @param command begins with {@code java}
   * @param environment makes the variables from the pod's fields, such as {@code status.podIP}
   */
  Pod start(String app, List<String> command, UnaryOperator<Map<String, String>> environment)
      throws IOException {
    String name = app + "-" + pods.size();
    // Each new pod has the lowest address, and so would be the one to found a cluster.
    String ip = "127.0.0." + (119 - pods.size());
    List<String> arguments =
        new ArrayList<>(
            List.of(
                JAVA.toString(),
                "-Xmx384m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Djdk.net.hosts.file=" + hosts,
                "-Dserver.address=" + ip,
                "-Dholdfast.kubernetes.service-account=" + api.serviceAccount()));
    arguments.addAll(ViolatedInvariants.childOptions());
    arguments.addAll(command.subList(1, command.size()));
    Path log = folder.resolve(name + ".log");
    ProcessBuilder process =
        new ProcessBuilder(arguments)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    process.environment().clear();
    process.environment().putAll(api.environment());
    process
        .environment()
        .putAll(
            environment.apply(
                Map.of(
                    "metadata.name",
                    name,
                    "status.podIP",
                    ip,
                    "metadata.labels['topology.kubernetes.io/zone']",
                    "rack1")));
    api.put(name, app, ip, MANAGEMENT, KubernetesApi.State.RUNNING);
    Pod pod = new Pod(name, app, ip, process.start(), log);
    Runtime.getRuntime().addShutdownHook(new Thread(pod.process()::destroyForcibly));
    pods.add(pod);
    return pod;
  }

  /** Sends SIGTERM, and waits for the end. */
  void delete(Pod pod) throws Exception {
    api.put(pod.name(), pod.app(), pod.ip(), MANAGEMENT, KubernetesApi.State.TERMINATING);
    pod.process().destroy();
    pod.exitCode();
    api.remove(pod.name());
  }

  @Override
  public void close() throws IOException {
    pods.forEach(pod -> pod.process().destroyForcibly().onExit().join());
    api.close();
    for (Pod pod : pods) {
      System.out.println("--- " + pod.name() + "\n" + pod.output());
    }
  }
}
