// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.it.fixtures.ConsumerBuild;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.FreePort;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A service without Spring gets the manual's one dependency and one line. It imports Pekko's BOM,
 * and leaves Pekko's check of versions on.
 */
@Tag("slow")
@Tag("tooling")
@EnabledOnOs(OS.LINUX) // Other systems have only one loopback address.
class PlainServiceTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static List<String> onClassPath;
  private static List<String> onModulePath;

  private final String keyspace = KEYSPACES.empty();

  @TempDir private Path folder;

  @BeforeAll
  static void build(@TempDir Path shared) throws Exception {
    ConsumerBuild build = new ConsumerBuild(shared);
    build.of("dev/consumers/modular", "compile", "dependency:copy-dependencies");
    String path = "%1$s/classes:%1$s/dependency".formatted(build.project().resolve("target"));
    onClassPath = List.of("-cp", path + "/*", "com.example.Shop");
    onModulePath = List.of("-p", path, "-m", "shop/com.example.Shop");
  }

  @BeforeEach
  void configureCassandra() throws IOException {
    Files.writeString(
        folder.resolve("test.json"),
        TestConfig.PATIENT
            .withFallback(CASSANDRA.config())
            .root()
            .render(ConfigRenderOptions.concise()));
  }

  @Test
  void formsAClusterOnTheClassPathAndOnTheModulePath() throws Exception {
    try (Kubelet kubelet = new Kubelet(folder)) {
      List<Pod> pods =
          List.of(start(kubelet, onClassPath, "17", ""), start(kubelet, onModulePath, "18", ""));
      for (Pod pod : List.of(pods.get(1), pods.get(0))) {
        pod.awaitReady();
        pod.awaitMembers(pods);
        await()
            .untilAsserted(
                () -> assertThat(pod.output()).contains("Stored [OrderPlaced[item=book"));
      }
      for (Pod pod : pods) {
        kubelet.delete(pod);
        assertThat(pod.output()).doesNotContain("NoClassDefFoundError", "incompatible versions");
      }
    }
  }

  @Test
  void refusesTheClusterSettingsOfGettingStarted() throws Exception {
    String settings =
        Page.ofDocs("guide/getting-started.md")
            .blocks("hocon")
            .get(0)
            .code()
            .replace("17355", Integer.toString(FreePort.on("127.0.0.1")));
    try (Kubelet kubelet = new Kubelet(folder)) {
      Pod pod = start(kubelet, onClassPath, "17", settings);
      assertThat(pod.exitCode()).isEqualTo(1);
      assertThat(pod.output())
          .containsPattern("pekko.cluster.seed-nodes = .*remove the setting")
          .containsPattern("canonical.hostname = .*remove the setting");
    }
  }

  private Pod start(Kubelet kubelet, List<String> launch, String order, String settings)
      throws IOException {
    Path file =
        Files.write(
            folder.resolve(order + ".conf"),
            List.of(
                Page.ofDocs("operations/deploying.md").blocks("hocon").get(0).code(),
                "holdfast.kubernetes.remoting-guarded = on",
                settings,
                "include \"test.json\"",
                "holdfast.cassandra.keyspace = " + keyspace));
    List<String> command = new ArrayList<>(List.of("java", "-Dconfig.file=" + file));
    command.addAll(launch);
    command.add(order);
    return kubelet.start(
        "shop",
        command,
        fields ->
            Map.of("POD_NAME", fields.get("metadata.name"), "POD_IP", fields.get("status.podIP")));
  }
}
