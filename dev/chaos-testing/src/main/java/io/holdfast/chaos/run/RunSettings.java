// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.checker.WaitCheck;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Step;
import io.holdfast.chaos.history.UnusableHistoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings of a run. The header of its history contains them, so that the run can be repeated.
 *
 * @param seed decides what clients ask, and what is broken
 * @param length how long clients ask and things are broken, unless a scheduled step needs longer
 * @param calm how long to wait after the faults for answers that are missing
 * @param racks whether each replica has its own rack, and each application prefers one
 * @param light whether clients rest between their calls, and streams must not wait for long
 * @param faults what is broken
 * @param pause the mean time between two faults of one of the usual sorts
 * @param lag how long each consumer stands still after ten seconds of work
 * @param heap of each Cassandra node
 * @param overrides settings of the applications, as HOCON
 * @param folder of the history and the logs
 */
public record RunSettings(
    long seed,
    Duration length,
    Duration calm,
    int replicas,
    boolean racks,
    int applications,
    boolean light,
    int streamClients,
    int actorClients,
    Set<FaultSort> faults,
    Duration pause,
    Duration lag,
    PlantedBug planted,
    String heap,
    String overrides,
    Path folder) {
  /** One of so many seeds uses both compilers. */
  private static final int BOTH_COMPILERS = 5;

  public RunSettings {
    faults = Set.copyOf(faults);
  }

  /**
   * The settings of the run that a history is of.
   *
   * @param folder of the new run
   * @throws UnusableHistoryException if the history does not contain all settings
   */
  public static RunSettings of(HistoryRecord.Header header, Path folder) {
    Map<String, String> settings = header.settings();
    try {
      return new RunSettings(
          header.seed(),
          Duration.parse(value(settings, "length")),
          Duration.parse(value(settings, "calm")),
          Integer.parseInt(value(settings, "replicas")),
          Boolean.parseBoolean(settings.get("racks")),
          Integer.parseInt(value(settings, "applications")),
          Boolean.parseBoolean(settings.get(WaitCheck.LIGHT)),
          Integer.parseInt(value(settings, "streamClients")),
          Integer.parseInt(value(settings, "actorClients")),
          Arrays.stream(value(settings, "faults").split(","))
              .filter(name -> !name.isEmpty())
              .map(FaultSort::valueOf)
              .collect(Collectors.toSet()),
          // Histories of earlier builds have neither.
          Duration.parse(settings.getOrDefault("pause", "PT18S")),
          Duration.parse(settings.getOrDefault("lag", "PT0S")),
          PlantedBug.valueOf(value(settings, "planted")),
          value(settings, "heap"),
          value(settings, "overrides"),
          folder);
    } catch (RuntimeException e) {
      throw new UnusableHistoryException(
          "the settings of the history's run cannot be read (%s); repeat it with ./chaos run --seed %s"
              .formatted(e.getMessage(), header.seed()),
          e);
    }
  }

  private static String value(Map<String, String> settings, String name) {
    String value = settings.get(name);
    if (value == null) {
      throw new IllegalArgumentException("there is no setting '%s'".formatted(name));
    }
    return value;
  }

  /**
   * The steps that the run must finish, in their order: all steps of its faults if they fit, and
   * otherwise none. Closing a log takes about a minute, and so does the restart of one application.
   * Both need a second application. A run with a planted bug may end at any time, so it has none.
   */
  List<Step> steps() {
    List<Step> steps =
        faults.stream().flatMap(sort -> sort.steps().stream()).distinct().sorted().toList();
    int minutes =
        steps.stream().mapToInt(step -> step == Step.ROLLING_RESTART ? applications : 1).sum();
    boolean fit = applications > 1 && length.toMinutes() >= minutes;
    return fit && planted == PlantedBug.NONE ? steps : List.of();
  }

  /**
   * How the JVMs of all processes compile. They start often, and seldom live for so long that the
   * second compiler earns what it costs. But it finds other orders of instructions, in which a race
   * may show itself. A light run has no CPU time to spare for it.
   */
  List<String> jvmOptions() {
    return List.of(
        "-XX:TieredStopAtLevel=" + (seed % BOTH_COMPILERS == 0 && !light ? 4 : 1),
        // The default of the first compiler is 48 MB, and what has no place is interpreted.
        "-XX:ReservedCodeCacheSize=240m");
  }

  /**
   * Whether actors persist only batches, and recover after each one. Most batches are then the
   * first of their epoch, of which the next claim reads and repairs the first row alone.
   */
  boolean claimsEachBatch() {
    return faults.contains(FaultSort.FLAPPING_LINKS);
  }

  /**
   * Further settings of Cassandra. With faults that are to leave writes on a single replica, such a
   * write must not reach the others later. In an outage, a kill must lose what a power failure
   * would: a compressed commit log stays in the process until it is synced.
   */
  Map<String, String> cassandraSettings() {
    Map<String, String> all = new LinkedHashMap<>();
    if (faults.stream().anyMatch(FaultSort::strandsWrites)) {
      all.putAll(Map.of("hinted_handoff_enabled", "false", "write_request_timeout", "2s"));
    }
    if (faults.contains(FaultSort.OUTAGES)) {
      all.put("commitlog_compression", "[{class_name: LZ4Compressor}]");
    }
    return all;
  }

  /**
   * Further settings of the applications. A stale owner must be replaced while it is frozen, and a
   * retry or a hedge would bring a stranded write to the other replicas.
   */
  String applicationSettings() {
    List<String> lines = new ArrayList<>();
    if (faults.contains(FaultSort.STALE_OWNERS)) {
      lines.add("pekko.cluster.split-brain-resolver.stable-after = 3 s");
    }
    if (faults.stream().anyMatch(FaultSort::strandsWrites)) {
      lines.add("holdfast.cassandra { retry-timeout = off, hedge-delay = off }");
    }
    return String.join("\n", lines);
  }

  /** The mean time for which a client rests after each of its steps. */
  Duration rest() {
    return light ? Duration.ofSeconds(2) : Duration.ZERO;
  }

  /** The rack of the application with this number, as a setting. They take the racks in turn. */
  String rackSetting(int application) {
    return racks
        ? "datastax-java-driver.basic.load-balancing-policy.local-rack = rack"
            + ((application - 1) % replicas + 1)
        : "";
  }

  /** For the header of the history. */
  Map<String, String> described() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("length", length.toString());
    settings.put("calm", calm.toString());
    settings.put("replicas", Integer.toString(replicas));
    settings.put("racks", Boolean.toString(racks));
    settings.put("applications", Integer.toString(applications));
    settings.put(WaitCheck.LIGHT, Boolean.toString(light));
    settings.put("streamClients", Integer.toString(streamClients));
    settings.put("actorClients", Integer.toString(actorClients));
    settings.put(
        "faults", faults.stream().map(FaultSort::name).sorted().collect(Collectors.joining(",")));
    settings.put(Step.SETTING, steps().stream().map(Step::name).collect(Collectors.joining(",")));
    settings.put("pause", pause.toString());
    settings.put("lag", lag.toString());
    settings.put("planted", planted.name());
    settings.put("heap", heap);
    settings.put("overrides", overrides);
    return settings;
  }
}
