// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.sample.DemoMain;
import io.holdfast.test.Patience;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The demo, the HTTP API and the tool, as processes in a locale with other digits, and in one with
 * other rules for upper and lower case.
 */
@Tag("exhaustive")
class LocalesTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final Path TOOL = Path.of("../modules/cli/src/main");
  private static final String DEMO = DemoMain.class.getName();

  @TempDir private Path folder;
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stopProcesses() throws Exception {
    for (Process process : processes) {
      List<ProcessHandle> all =
          Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
      all.forEach(ProcessHandle::destroyForcibly);
      for (ProcessHandle ended : all) {
        Patience.get(ended.onExit());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ar-EG", "tr-TR"})
  void worksIn(String tag) throws Exception {
    Locale locale = Locale.forLanguageTag(tag);
    Path output = folder.resolve("serve.out");
    Process serve =
        start(
            locale,
            CLASS_PATH,
            DEMO + " serve --nodes=1 --http-port=0 --keyspace=invoices",
            output);
    String tool = compileTool();
    await().until(() -> !serve.isAlive() || Files.readString(output).contains("Open "));
    String served = read(output);

    ReleasedClient client = new ReleasedClient(find("Node 1 +(http://\\S+)", served));
    client.appendsAndReads();
    client.listsStreamsInPages();
    client.importsALogWithADuplicate();

    String store =
        " --keyspace=invoices --contact-points=" + find("--contact-points (\\S+)", served);
    assertThat(run(locale, CLASS_PATH, DEMO + " --events=200 --nodes=1" + store))
        .contains("200 events", "equal the log", "The five operations")
        .doesNotContain("WRONG");

    String main = "io.holdfast.cli.HoldfastMain ";
    assertThat(run(locale, tool, main + "stream show Invoice|1" + store))
        .containsPattern("Version +3");
    for (String command : List.of("verify", "schema diff", "subscriptions list")) {
      run(locale, tool, main + command + store);
    }
  }

  /** Returns its class path. A dependency on the tool would make {@code ./demo} build it. */
  private String compileTool() throws IOException {
    String classes = folder.resolve("tool").toString();
    List<String> arguments =
        new ArrayList<>(
            List.of("-proc:none", "-encoding", "UTF-8", "-cp", CLASS_PATH, "-d", classes));
    arguments.addAll(List.of("-sourcepath", "../modules/jdbc/src/main/java")); // The tool uses it.
    try (Stream<Path> files = Files.walk(TOOL)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, errors, arguments.toArray(String[]::new)))
        .as(() -> errors.toString(Charset.defaultCharset()))
        .isZero();
    List<String> path = new ArrayList<>(List.of(classes, TOOL.resolve("resources").toString()));
    Stream.of(CLASS_PATH.split(File.pathSeparator))
        .filter(entry -> !Path.of(entry).startsWith(Path.of("").toAbsolutePath()))

        // The manifest of the discovery for Kubernetes fails Pekko's check of versions.
        .filter(entry -> !entry.contains("pekko-discovery"))
        .forEach(path::add);
    return String.join(File.pathSeparator, path);
  }

  private String run(Locale locale, String classPath, String command) throws Exception {
    Path output = folder.resolve("command.out");
    int exitCode = Patience.get(start(locale, classPath, command, output).onExit()).exitValue();
    String printed = read(output);
    assertThat(exitCode).as("%s: %s", command, printed).isZero();
    return printed;
  }

  private Process start(Locale locale, String classPath, String command, Path output)
      throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-Djava.io.tmpdir=" + folder,
                "-Dholdfast.demo.log=" + folder.resolve("demo.log"),
                "-cp",
                classPath));
    all.addAll(List.of(command.split(" ")));
    ProcessBuilder builder =
        new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(output.toFile());
    // This variable reaches the nodes, too.
    builder
        .environment()
        .put(
            "_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1 -Dfile.encoding=UTF-8 -Duser.language=%s -Duser.country=%s"
                .formatted(locale.getLanguage(), locale.getCountry()));
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static String read(Path output) throws IOException {
    String printed = Files.readString(output);
    assertThat(printed).doesNotContainPattern("[\\p{Nd}&&[^0-9]]|[ıİ]");
    return printed;
  }

  private static String find(String regex, String output) {
    Matcher found = Pattern.compile(regex).matcher(output);
    assertThat(found.find()).as("%s in %s", regex, output).isTrue();
    return found.group(1);
  }
}
