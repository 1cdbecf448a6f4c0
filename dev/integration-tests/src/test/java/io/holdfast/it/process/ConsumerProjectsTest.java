// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.spring.Aggregate;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds and tests the projects in {@code dev/consumers} as users would: outside the checkout, with
 * Maven, from installed artifacts. These go into a temporary repository, which has links to all
 * other artifacts of the local one.
 */
@Tag("slow")
@Tag("tooling")
class ConsumerProjectsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Path ROOT = Path.of("../..");
  private static final String VERSION = System.getProperty("holdfast.test.version");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"boot4", "kotlin", "scala"})
  void passesItsTests(String name) throws Exception {
    installHoldfast();
    copy(ROOT.resolve("dev/consumers").resolve(name), folder.resolve(name));
    Path settings =
        Files.writeString(folder.resolve("patient.conf"), TestConfig.PATIENT.root().render());
    Path log = folder.resolve("maven.log");
    ProcessBuilder command =
        new ProcessBuilder(
                System.getProperty("holdfast.test.maven"),
                "-B",
                "-ntp",
                "test",
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                "-DargLine=-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                "-Dconfig.file=" + settings,
                "-Dcassandra=%s:%s"
                    .formatted(
                        CASSANDRA.contactPoint().getHostString(),
                        CASSANDRA.contactPoint().getPort()),
                "-Ddatacenter=" + CASSANDRA.localDatacenter(),
                "-Dkeyspace=" + KEYSPACES.empty())
            .directory(folder.resolve(name).toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    command.environment().merge("MAVEN_OPTS", " -Xmx1g -XX:TieredStopAtLevel=1", String::concat);
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));

    Process maven = command.start();
    try {
      maven.waitFor(Patience.WHOLE_JOB.toSeconds(), TimeUnit.SECONDS);
    } finally {
      maven.descendants().forEach(ProcessHandle::destroyForcibly);
      maven.destroyForcibly();
    }

    String output = new String(Files.readAllBytes(log), UTF_8);
    System.out.println(output);
    assertThat(output)
        .contains("BUILD SUCCESS")
        .containsPattern("Tests run: [1-9].*Skipped: 0.*ServiceTest");
  }

  private void installHoldfast() throws Exception {
    Path local = Path.of(System.getProperty("holdfast.test.repository")).toAbsolutePath();
    link(local, folder.resolve("repository"), "io");
    link(local.resolve("io"), folder.resolve("repository/io"), "holdfast");
    Files.copy(ROOT.resolve("pom.xml"), artifact("parent", "pom"));
    Files.copy(ROOT.resolve("modules/bom/.flattened-pom.xml"), artifact("bom", "pom"));
    install("plugin", "plugin", EventStore.class);
    install("spring-boot-starter", "modules/spring-boot-starter", Aggregate.class);
  }

  private void install(String name, String module, Class<?> member) throws Exception {
    Files.copy(ROOT.resolve(module).resolve("pom.xml"), artifact(name, "pom"));
    Path built = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path jar = artifact(name, "jar");
    if (Files.isDirectory(built)) { // "mvn test" packs no jars.
      assertThat(
              ToolProvider.findFirst("jar")
                  .orElseThrow()
                  .run(System.out, System.err, "cf", jar.toString(), "-C", built.toString(), "."))
          .isZero();
    } else {
      Files.copy(built, jar);
    }
  }

  private Path artifact(String name, String extension) throws IOException {
    return Files.createDirectories(
            folder.resolve("repository/io/holdfast/holdfast-" + name).resolve(VERSION))
        .resolve("holdfast-%s-%s.%s".formatted(name, VERSION, extension));
  }

  private static void link(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> groups = Files.list(from)) {
      for (Path group : groups.filter(one -> !one.endsWith(except)).toList()) {
        Files.createSymbolicLink(to.resolve(group.getFileName()), group);
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file :
          files.map(from::relativize).filter(one -> !one.startsWith("target")).toList()) {
        Files.copy(from.resolve(file), to.resolve(file));
      }
    }
  }
}
