// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The most keys after {@code IN} with which a query stays within Cassandra's guardrails, for
 * warnings and for failures.
 *
 * @param partitions the most partition keys; at least 1
 * @param rows the most clustering keys; at least 1
 */
public record InLimits(int partitions, int rows) {
  /** The values that are commonly set. They are assumed if no node tells its own. */
  public static final InLimits USUAL = new InLimits(20, 25);

  /** The lowest limits of the nodes that coordinate requests. */
  public static InLimits of(List<ServerSettings> servers) {
    List<ServerSettings> known =
        servers.stream().filter(server -> server.coordinates() && server.isKnown()).toList();
    if (known.isEmpty()) {
      return USUAL;
    }
    int keys = lowest(known, "in_select_cartesian_product");
    return new InLimits(Math.min(keys, lowest(known, "partition_keys_in_select")), keys);
  }

  private static int lowest(List<ServerSettings> servers, String guardrail) {
    return servers.stream()
        .flatMap(server ->
            Stream.of("_warn_threshold", "_fail_threshold")
                .map(kind -> server.guardrails().getOrDefault(guardrail + kind, "")))
        .mapToInt(value -> (int) Math.min(ServerSettings.parseLimit(value), Integer.MAX_VALUE))
        .filter(limit -> limit > 0)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /** Reads partitions with as few queries as are allowed, one after the other. */
  public <K, T> CompletionStage<List<T>> readPartitions(
      List<K> keys, Function<List<K>, CompletionStage<List<T>>> query) {
    List<T> found = new ArrayList<>();
    return Stages.oneByOne(
            split(keys, partitions), part -> query.apply(part).thenApply(found::addAll))
        .thenApply(done -> found);
  }

  /** Divides clustering keys into as few lists as are allowed. */
  public <K> List<List<K>> splitRows(List<K> keys) {
    return split(keys, rows);
  }

  private static <K> List<List<K>> split(List<K> keys, int most) {
    List<List<K>> parts = new ArrayList<>();
    int from = 0;
    while (from < keys.size()) {
      int to = from + Math.min(most, keys.size() - from);
      parts.add(keys.subList(from, to));
      from = to;
    }
    return parts;
  }
}
