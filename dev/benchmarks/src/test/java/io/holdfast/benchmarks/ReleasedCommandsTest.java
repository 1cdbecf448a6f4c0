// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.benchmarks.compare.CompareCommand;
import io.holdfast.benchmarks.database.FlushAgent;
import io.holdfast.benchmarks.harness.ClassPaths;
import io.holdfast.test.CommandLines;
import io.holdfast.test.Patience;
import io.holdfast.test.Released;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The commands and flags of {@code ./benchmark} that callers may rely on. */
class ReleasedCommandsTest {
  @Test
  void keepsCommandsAndFlags() {
    Released.named("commands").check(CommandLines.describe(new CommandLine(BenchmarkMain.class)));
  }

  @Test
  void everyAcceptedCaseHasSomethingToMeasure() {
    for (String name : new CompareCommand.CaseNames()) {
      if (!name.equals("log")) {
        assertThat(CommandLine.populateCommand(new CompareCommand(), "--cases=" + name).compared())
            .as(name)
            .hasSize(1);
      }
    }
  }

  @Test
  void failsIfThereIsNothingToMeasure() {
    assertThat(
            new CommandLine(BenchmarkMain.class)
                .execute("compare", "--cases=activate-1", "--only=peer"))
        .isEqualTo(2);
  }

  @Tag("exhaustive")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "micro --forks=1 --iterations=1 --profiler=gc",
        "growth --events=0,2000 --rounds=1",
        "feed --only=catch-up --events=500",
        "compare --cases=log --only=holdfast-api --rounds=1",
        "compare --cases=zipf --only=bare --rounds=1 --seconds=1 --warm-up=1"
      })
  void retiredBenchmarksMeasure(String command, @TempDir Path folder) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-Dholdfast.benchmarks.folder=" + folder,
                "-cp",
                packaged(folder),
                BenchmarkMain.class.getName()));
    all.addAll(List.of(command.split(" ")));
    Path out = folder.resolve("out");
    Process process =
        new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(out.toFile()).start();
    try {
      assertThat(Patience.get(process.onExit()).exitValue()).as(Files.readString(out)).isZero();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(out))
        .containsPattern("(?m)^  (holdfast[a-z-]*|2,000 events) +[1-9]");
  }

  /** Returns a class path like that of the script. Tests run before the build makes its jar. */
  private static String packaged(Path folder) throws IOException {
    Path jar = folder.resolve("benchmarks.jar");
    writeJar(jar, "Agent-Class", FlushAgent.class.getName());
    String[] addClasses = {"uf", jar.toString(), "-C", ClassPaths.self().toString(), "."};
    assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, addClasses))
        .isZero();
    writeJar(
        Files.createDirectory(folder.resolve("lib")).resolve("all.jar"),
        "Class-Path",
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !Path.of(entry).equals(ClassPaths.self()))
            .map(entry -> Path.of(entry).toUri().toString())
            .collect(Collectors.joining(" ")));
    return ClassPaths.of(jar, "lib");
  }

  private static void writeJar(Path jar, String attribute, String value) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue(attribute, value);
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }
}
