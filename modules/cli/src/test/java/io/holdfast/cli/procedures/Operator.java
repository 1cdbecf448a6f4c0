// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.procedures;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Types the commands of the manual, and confirms their questions. A line with a variable runs once
 * for each of its values. Files are in one folder, and each Cassandra node has its own {@code
 * /backup} there.
 */
final class Operator {
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");
  private static final Pattern VARIABLE = Pattern.compile("\\$([A-Z_]+)");

  private final Datacenters datacenters;
  private final Path folder;
  private final Map<String, List<String>> variables = new HashMap<>();

  /** Writes {@code west.conf} and {@code east.conf}. {@code node.conf} is that of "west". */
  Operator(Datacenters datacenters, Path folder) throws IOException {
    this.datacenters = datacenters;
    this.folder = folder;
    write("west.conf", Datacenters.config(datacenters.west, Datacenters.OPERATOR));
    write("east.conf", Datacenters.config(datacenters.east, Datacenters.OPERATOR));
    write("node.conf", Datacenters.config(datacenters.west, Datacenters.OPERATOR));
  }

  void write(String file, String text) throws IOException {
    Files.writeString(folder.resolve(file), text);
  }

  void set(String variable, List<String> values) {
    variables.put(variable, values);
  }

  /** Runs the lines of a block, which must all succeed. */
  void follow(String block) throws Exception {
    boolean isForAll = false;
    for (String line : block.lines().map(String::strip).toList()) {
      if (line.startsWith("#")) {
        isForAll = line.startsWith("# On every Cassandra node");
        continue;
      }
      for (String command : expand(line)) {
        for (EmbeddedCassandra node :
            isForAll ? datacenters.running() : List.of(datacenters.east)) {
          run(command, node);
        }
      }
    }
  }

  private List<String> expand(String line) {
    Matcher variable = VARIABLE.matcher(line);
    return variable.find()
        ? requireNonNull(variables.get(variable.group(1)), variable.group()).stream()
            .flatMap(value -> expand(line.replace(variable.group(), value)).stream())
            .toList()
        : List.of(line);
  }

  private void run(String command, EmbeddedCassandra node) throws Exception {
    List<String> words =
        words(command).stream()
            .map(word -> word.startsWith("/backup/") ? home(node) + word : word)
            .toList();
    List<String> arguments = words.subList(1, words.size());
    switch (words.get(0)) {
      case "nodetool" -> datacenters.nodetool.run(node, arguments);
      case "sstableloader" -> {
        assertThat(arguments).hasSize(3).startsWith("-d");
        datacenters.nodetool.load(node, arguments.get(2));
      }
      case "cqlsh" -> {
        assertThat(arguments).hasSize(2).startsWith("-e");
        datacenters.cql(arguments.get(1));
      }
      default -> {
        Tool.Result result = attempt(command);
        assertThat(result.code()).as("%s: %s", command, result).isEqualTo(ExitCode.FINE);
      }
    }
  }

  /** Runs one command of the tool, which may fail. */
  Tool.Result attempt(String command) throws IOException {
    List<String> words = new ArrayList<>(words(command));
    assertThat(words.remove(0)).isEqualTo("./holdfast");
    words.replaceAll(word -> word.endsWith(".conf") ? folder.resolve(word).toString() : word);
    int redirection = words.indexOf(">");
    Tool.Result result = Tool.confirming(redirection < 0 ? words : words.subList(0, redirection));
    System.out.printf("$ %s%n%s%s", command.strip(), result.err(), result.out());
    if (redirection >= 0) {
      write(words.get(redirection + 1), result.out());
    }
    return result;
  }

  private static List<String> words(String command) {
    return WORD.matcher(command)
        .results()
        .map(word -> word.group(word.group(1) != null ? 1 : word.group(2) != null ? 2 : 3))
        .toList();
  }

  private Path home(EmbeddedCassandra node) {
    return folder.resolve(node.datacenter());
  }

  /** Copies the last snapshot of each table to {@code /backup}, and returns the tables' names. */
  List<String> copySnapshots() throws IOException {
    List<String> names = new ArrayList<>();
    for (EmbeddedCassandra node : datacenters.running()) {
      for (Path table : list(node.dataFolder().resolve("data/shop"))) {
        // The folders of dropped tables are still there.
        if (Files.exists(table.resolve("snapshots/monday"))) {
          String name = String.valueOf(table.getFileName()).replaceFirst("-.*", "");
          Path last =
              list(table.resolve("snapshots")).stream()
                  .max(Comparator.naturalOrder())
                  .orElseThrow();
          Path target = Files.createDirectories(home(node).resolve("backup/shop").resolve(name));
          for (Path file : list(last)) {
            Files.copy(file, target.resolve(file.getFileName()));
          }
          names.add(name);
        }
      }
    }
    return names.stream().distinct().toList();
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
