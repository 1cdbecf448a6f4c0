// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run: the part of its verdict that needs no history. Small files in the repository
 * keep it, for the page about all runs.
 *
 * @param seconds from the start of the applications to the end
 * @param operations how many there are, by operation and outcome
 * @param deliveries how many events each consumer was given
 * @param acknowledgedPerSecond how many appends
 * @param violations those of a verdict, or one for each kind
 * @param notices what could not be checked
 * @param reached how often the run has reached each rare situation
 */
public record RunResult(
    long seed,
    String startedAt,
    Map<String, String> settings,
    double seconds,
    Map<String, Map<String, Long>> operations,
    Map<String, Long> deliveries,
    List<Integer> acknowledgedPerSecond,
    List<FaultTime> faultTimes,
    List<Found> violations,
    List<String> notices,
    Map<String, Long> reached) {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();
  private static final String NO_BUG = "NONE";

  /**
   * Something that was broken.
   *
   * @param nextAppendMillis from its beginning to the first acknowledgement of an append that was
   *     sent after that; {@code null} if there was none, and in results of earlier builds
   * @param affected {@code null} unless the fault hit an application that had shards
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record FaultTime(
      String kind,
      String where,
      String detail,
      double fromSeconds,
      double toSeconds,
      @Nullable Long nextAppendMillis,
      @Nullable Affected affected) {}

  /**
   * How long the streams of a broken application waited. Each time is that of the slowest stream.
   *
   * @param oldest whether the application was the oldest member, which has the shard coordinator
   * @param probes how many clients measured
   * @param appendMillis from the beginning of the fault to the first acknowledged append
   * @param readMillis the same for linearizable reads
   * @param answered false if a client gave up; the times are lower bounds then
   * @param overlaps other faults during that wait
   * @param laterMillis the longest later wait for an answer, until the cluster had recovered
   * @param laterOverlaps other faults during that later wait
   * @param subscriptionMillis the longest wait of an acknowledged event for the subscription that
   *     takes over quickly; {@code null} if no event waited, and in results of earlier builds
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Affected(
      boolean oldest,
      int probes,
      long appendMillis,
      long readMillis,
      boolean answered,
      List<String> overlaps,
      long laterMillis,
      List<String> laterOverlaps,
      @Nullable Long subscriptionMillis) {
    /** Until all streams had taken appends and reads again. */
    public long millis() {
      return Math.max(appendMillis, readMillis);
    }
  }

  /**
   * Violations of one kind.
   *
   * @param atSeconds when the history showed the first of them
   */
  public record Found(String kind, int times, double atSeconds) {}

  public RunResult {
    settings = Map.copyOf(settings);
    // Results of earlier builds have none.
    notices = notices == null ? List.of() : List.copyOf(notices);
    reached = reached == null ? Map.of() : Map.copyOf(reached);
  }

  /** Reads a verdict, as {@code ./chaos check --json} writes it, or a file of {@link #keep}. */
  public static RunResult read(Path file) throws IOException {
    return MAPPER.readValue(file.toFile(), RunResult.class);
  }

  /** Writes it into a folder, in place of an earlier run with the same seed and the same bug. */
  public void keep(Path folder) throws IOException {
    RunResult kept =
        new RunResult(
            seed,
            startedAt,
            settings,
            seconds,
            operations,
            deliveries,
            acknowledgedPerSecond,
            faultTimes,
            found(),
            notices,
            reached);
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, JsonNode> field : MAPPER.valueToTree(kept).properties()) {
      lines.add("\"%s\": %s".formatted(field.getKey(), field.getValue()));
    }
    Files.writeString(
        fileIn(Files.createDirectories(folder)),
        lines.stream().collect(Collectors.joining(",\n", "{\n", "\n}\n")));
  }

  /** Whether it has no violations, and would replace a result in that folder that has some. */
  public boolean hidesViolationsIn(Path folder) throws IOException {
    Path file = fileIn(folder);
    return violations.isEmpty() && Files.exists(file) && !read(file).violations().isEmpty();
  }

  private Path fileIn(Path folder) {
    String name = hasBug() ? bug().toLowerCase(Locale.ROOT) : "seed";
    return folder.resolve("%s-%s.json".formatted(name, seed));
  }

  /** How many operations have one of these outcomes, such as {@code ok}. */
  public long count(String... outcomes) {
    long sum = 0;
    for (Map<String, Long> counts : operations.values()) {
      for (String outcome : outcomes) {
        sum += counts.getOrDefault(outcome, 0L);
      }
    }
    return sum;
  }

  /** The violations, one for each kind. */
  public List<Found> found() {
    Map<String, Found> kinds = new TreeMap<>();
    for (Found one : violations) {
      kinds.merge(
          one.kind(),
          one,
          (some, more) ->
              new Found(
                  some.kind(),
                  some.times() + more.times(),
                  Math.min(some.atSeconds(), more.atSeconds())));
    }
    return List.copyOf(kinds.values());
  }

  /** Whether nothing was found, but a part of the history could not be checked. */
  public boolean isInconclusive() {
    return violations.isEmpty() && !notices.isEmpty();
  }

  long countViolations() {
    return violations.stream().mapToLong(Found::times).sum();
  }

  /** The planted bug; {@code NONE} for none. */
  String bug() {
    return settings.getOrDefault("planted", NO_BUG);
  }

  boolean hasBug() {
    return !bug().equals(NO_BUG);
  }
}
