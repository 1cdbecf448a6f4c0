// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.spring.Aggregate;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds and tests the projects in {@code dev/consumers}, and the example, as users would: outside
 * the checkout, with Maven, from installed artifacts. These go into a temporary repository, which
 * has links to all other artifacts of the local one.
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
    String output =
        test(
            "dev/consumers/" + name,
            "-Dcassandra=%s:%s"
                .formatted(
                    CASSANDRA.contactPoint().getHostString(), CASSANDRA.contactPoint().getPort()),
            "-Ddatacenter=" + CASSANDRA.localDatacenter(),
            "-Dkeyspace=" + KEYSPACES.empty());

    assertThat(output).containsPattern("Tests run: [1-9].*Skipped: 0.*ServiceTest");
  }

  /** The example's tests start their own Cassandra. */
  @Test
  void theExamplePassesOnTheSpringBootThatItDeclares() throws Exception {
    install("jdbc", "modules/jdbc", origin(JdbcReadModel.class));
    install("testkit", "modules/testkit", origin(CassandraExtension.class));
    install("embedded-cassandra", "modules/embedded-cassandra", origin(EmbeddedCassandra.class));
    install(
        "cassandra-distribution",
        "modules/cassandra-distribution",
        origin("META-INF/holdfast/cassandra/index.txt"));

    String output =
        test(
            "sample-app/example",
            "-Dserver.address=127.0.0.1",
            "-Dholdfast.test.cassandra=" + System.getProperty("holdfast.test.cassandra", "auto"));

    assertThat(output).containsPattern("Tests run: [1-9].*Skipped: 0.*OrdersApplicationTest");
  }

  /** Runs the tests of a project, which must pass, and returns Maven's output. */
  private String test(String project, String... options) throws Exception {
    installHoldfast();
    copy(ROOT.resolve(project), folder.resolve("project"));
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
                "-Dconfig.file=" + settings)
            .directory(folder.resolve("project").toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    command.command().addAll(List.of(options));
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
    assertThat(output).contains("BUILD SUCCESS");
    return output;
  }

  private void installHoldfast() throws Exception {
    Path local = Path.of(System.getProperty("holdfast.test.repository")).toAbsolutePath();
    link(local, folder.resolve("repository"), "io");
    link(local.resolve("io"), folder.resolve("repository/io"), "holdfast");
    Files.copy(ROOT.resolve("pom.xml"), artifact("parent", "pom"));
    Files.copy(ROOT.resolve("modules/bom/.flattened-pom.xml"), artifact("bom", "pom"));
    install("plugin", "plugin", origin(EventStore.class));
    install("spring-boot-starter", "modules/spring-boot-starter", origin(Aggregate.class));
  }

  private static Path origin(Class<?> member) {
    return origin(member.getName().replace('.', '/') + ".class");
  }

  /** The jar or folder on the class path that has a resource. */
  private static Path origin(String resource) {
    String url = ConsumerProjectsTest.class.getResource("/" + resource).toString();
    String root = url.substring(0, url.length() - resource.length());
    return Path.of(URI.create(root.replaceAll("^jar:|!/$", "")));
  }

  private void install(String name, String module, Path built) throws IOException {
    Files.copy(ROOT.resolve(module).resolve("pom.xml"), artifact(name, "pom"));
    Path jar = artifact(name, "jar");
    if (Files.isDirectory(built)) { // "mvn test" packs no jars.
      assertThat(
              ToolProvider.findFirst("jar")
                  .orElseThrow()
                  .run(System.out, System.err, "c0f", jar.toString(), "-C", built.toString(), "."))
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
