// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.OperatingSystemMXBean;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.week.WeekEntry.Subject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows what callers notice of the events of an ordinary week. */
@Command(
    name = "week",
    description =
        "What callers notice of pauses, restarts, changed tables and deployments, beside the bare driver and the peer. Exits with 1 if a call has failed or was slow, or an instance has moved without a cause.",
    mixinStandardHelpOptions = true)
public final class WeekCommand implements Callable<Integer> {
  private static final int MAX_PRINTED = 100;

  @Option(
      names = "--events",
      paramLabel = "NAME",
      split = ",",
      description = "The events after the first start: ${COMPLETION-CANDIDATES} (default: all).")
  private List<WeekEvent> selected = List.of(WeekEvent.values());

  private final NavigableMap<Long, WeekEvent> beginnings = new TreeMap<>();
  private WeekReport.@Nullable Found found;

  @Override
  public Integer call() throws IOException {
    String name = WeekReport.time(System.currentTimeMillis()).replace(':', '-');
    Path folder = Files.createDirectories(RunOptions.folder().resolve("week").resolve(name));
    System.out.println("The calls and the logs go to " + folder);
    List<String> misses = new ArrayList<>();
    try {
      run(folder);
    } catch (Exception e) {
      misses.add("the run has not finished: " + WeekLoad.describe(e));
    }
    WeekReport report = new WeekReport(beginnings, entries(folder), found);
    misses.addAll(report.misses());
    Path all = folder.resolve("incidents.txt");
    Files.write(
        all, Stream.of(Subject.values()).map(report::incidents).flatMap(List::stream).toList());
    List<String> own = report.incidents(Subject.HOLDFAST);
    System.out.printf(
        "%nHoldfast has %s failures and slow calls. Those of all subjects are in %s%n",
        own.size(), all);
    own.stream().limit(MAX_PRINTED).forEach(System.out::println);
    String verdict =
        misses.isEmpty()
            ? String.format(
                Locale.ROOT,
                "The goal holds. All %,d acknowledged events were stored once, and delivered.",
                report.acknowledged().size())
            : "The goal does not hold:\n- " + String.join("\n- ", misses);
    String text =
        "%s\n%s\n\nFailover, which does not count for the goal:\n\n%s\n%s"
            .formatted(report.table(false), verdict, report.table(true), report.waits());
    Files.writeString(folder.resolve("report.md"), text);
    System.out.printf("%n%s", text);
    return misses.isEmpty() ? 0 : 1;
  }

  private void run(Path folder) throws Exception {
    Set<WeekEvent> events = EnumSet.of(WeekEvent.FIRST_START);
    events.addAll(selected);
    try (Week week = new Week(folder, events)) {
      perform(week, events.stream().filter(event -> !event.isFailover()).toList());
      System.out.println(WeekReport.time(System.currentTimeMillis()) + " reading all events");
      List<String> sent =
          entries(folder).stream()
              .filter(entry -> entry.kind().subject == Subject.HOLDFAST && entry.kind().isCall())
              .flatMap(entry -> entry.events().stream())
              .toList();
      found = week.inspect(sent.stream().map(WeekEntry::streamOf).distinct().toList());
      List<WeekEvent> failovers = events.stream().filter(WeekEvent::isFailover).toList();
      if (!failovers.isEmpty()) {
        perform(week, failovers);
      }
    }
  }

  /** Performs events under the load, and returns when all calls have ended. */
  private void perform(Week week, List<WeekEvent> events) throws Exception {
    OperatingSystemMXBean machine =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    for (WeekEvent event : events) {
      long now = System.currentTimeMillis();
      beginnings.put(now, event);
      if (event == events.get(0)) {
        week.load(true);
      }
      machine.getCpuLoad(); // Begins its next interval.
      week.perform(event);
      System.out.printf(
          Locale.ROOT,
          "%s %s took %.0f s; the processors were %.0f %% busy%n",
          WeekReport.time(now),
          event,
          (System.currentTimeMillis() - now) / 1e3,
          100 * machine.getCpuLoad());
    }
    week.load(false);
    Thread.sleep(3_000); // The last deadlines fire.
  }

  private static List<WeekEntry> entries(Path folder) throws IOException {
    ObjectMapper json = new ObjectMapper();
    List<WeekEntry> entries = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".jsonl")).toList()) {
        String text = Files.readString(file);
        // The process may be writing a further line.
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
          entries.add(json.readValue(line, WeekEntry.class));
        }
      }
    }
    return entries;
  }
}
