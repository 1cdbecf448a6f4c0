// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.metadata.Node;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replication of a keyspace.
 *
 * @param options the options in the form of CQL, sorted; the class by its simple name
 */
public record Replication(TreeMap<String, String> options) {
  private static final String CLASS = "class";
  private static final String NETWORK_TOPOLOGY = "NetworkTopologyStrategy";
  private static final String SIMPLE = "SimpleStrategy";
  static final String FACTOR = "replication_factor";

  /** The fewest replicas whose quorum survives the loss of one. */
  public static final int SAFE_REPLICAS = 3;

  /** The effect of a changed replication on the quorums that wrote the stored rows. */
  public enum Change {
    /** The same rows have the same replicas, as far as our requests count them. */
    NONE,

    /** There is one replica more: each new quorum shares a member with each old quorum. */
    ONE_MORE,

    /** A new quorum may lack rows that an earlier quorum has written. */
    OTHER
  }

  /** Parses the options of {@code system_schema.keyspaces} or of {@code schema.replication}. */
  public static Replication of(Map<String, String> options) {
    TreeMap<String, String> sorted = new TreeMap<>(options);
    sorted.computeIfPresent(CLASS, (key, name) -> name.substring(name.lastIndexOf('.') + 1));
    return new Replication(sorted);
  }

  /**
   * The replication if none is configured.
   *
   * @param nodes the number of nodes in each data centre whose replicas make a quorum
   */
  public static Replication forNodes(Map<String, Integer> nodes) {
    TreeMap<String, String> options = new TreeMap<>(Map.of(CLASS, NETWORK_TOPOLOGY));
    nodes.forEach(
        (name, count) -> options.put(name, Integer.toString(Math.min(SAFE_REPLICAS, count))));
    return new Replication(options);
  }

  /**
   * The replication for the options in {@code schema.replication}. A factor alone means {@code
   * SimpleStrategy}, and that class alone one replica. Empty if the class is missing, or an option
   * that the class requires.
   */
  static Optional<Replication> completed(Map<String, String> options) {
    TreeMap<String, String> all = new TreeMap<>(options);
    if (all.keySet().equals(Set.of(FACTOR))) {
      all.put(CLASS, SIMPLE);
    }
    String strategy = String.valueOf(all.get(CLASS));
    if (strategy.endsWith(SIMPLE)) {
      all.putIfAbsent(FACTOR, "1");
    }
    boolean hasOnlyZeros =
        all.keySet().stream().allMatch(key -> key.equals(CLASS) || "0".equals(all.get(key)));
    boolean lacksReplicas =
        "0".equals(all.get(FACTOR)) || (strategy.endsWith(NETWORK_TOPOLOGY) && hasOnlyZeros);
    return all.containsKey(CLASS) && !lacksReplicas
        ? Optional.of(new Replication(all))
        : Optional.empty();
  }

  /** Parses the result of {@link #toString}. */
  public static Replication parse(String text) {
    TreeMap<String, String> options = new TreeMap<>();
    for (String option : text.split(", ", -1)) {
      int equals = option.lastIndexOf('=');
      options.put(option.substring(0, Math.max(0, equals)), option.substring(equals + 1));
    }
    return new Replication(options);
  }

  /** The form in the table {@code settings}. */
  @Override
  public String toString() {
    return options.entrySet().stream()
        .map(option -> option.getKey() + "=" + option.getValue())
        .collect(Collectors.joining(", "));
  }

  public String cql() {
    return options.entrySet().stream()
        .map(option -> "'%s': '%s'".formatted(option.getKey(), option.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  /** Whether replicas are placed without regard to racks and data centres. */
  public boolean isSimple() {
    return SIMPLE.equals(options.get(CLASS));
  }

  /** Whether some replicas are transient, as in "3/1": they drop rows that have been repaired. */
  public boolean isTransient() {
    return options.values().stream().anyMatch(value -> value.indexOf('/') >= 0);
  }

  /** The same replication with the same number of replicas, all of which keep everything. */
  public Replication withoutTransient() {
    TreeMap<String, String> whole = new TreeMap<>(options);
    whole.replaceAll((key, value) -> value.replaceAll("/.*", ""));
    return new Replication(whole);
  }

  /**
   * The number of replicas that our requests count.
   *
   * @param datacenter the data centre whose replicas make a quorum; null for all data centres
   */
  public int replicas(@Nullable String datacenter) {
    return counted(datacenter).values().stream().mapToInt(Integer::intValue).sum();
  }

  /** Whether nodes of this data centre may have replicas. */
  public boolean hasReplicasIn(String datacenter) {
    return !NETWORK_TOPOLOGY.equals(options.get(CLASS))
        || !options.getOrDefault(datacenter, options.getOrDefault(FACTOR, "0")).equals("0");
  }

  /**
   * The replicas of a keyspace that is created now.
   *
   * @param quorum how many of them must answer; 0 if there are none
   * @param possible the number of replicas for which there are nodes
   */
  public record Placed(int quorum, int possible) {}

  /**
   * Places the replicas as Cassandra does: {@code replication_factor} applies to each data centre
   * that has no number of its own.
   *
   * @param nodes the number of nodes in each data centre whose replicas make a quorum
   */
  public Placed place(Map<String, Integer> nodes) {
    Map<String, Integer> wanted = counted(/* datacenter= */ null);
    int replicas = 0;
    int possible = 0;
    if (NETWORK_TOPOLOGY.equals(options.get(CLASS))) {
      int others = wanted.getOrDefault(FACTOR, 0);
      for (Map.Entry<String, Integer> datacenter : nodes.entrySet()) {
        int here = wanted.getOrDefault(datacenter.getKey(), others);
        replicas += here;
        possible += Math.min(here, datacenter.getValue());
      }
    } else {
      replicas = wanted.getOrDefault(FACTOR, 0);
      possible = Math.min(replicas, nodes.values().stream().mapToInt(Integer::intValue).sum());
    }
    return new Placed(replicas == 0 ? 0 : replicas / 2 + 1, possible);
  }

  /**
   * This replication in the class of another one, if both classes place its replicas alike on these
   * Cassandra nodes; otherwise itself. They do in a single data centre, unless racks matter.
   */
  public Replication inClassOf(Replication other, Collection<Node> nodes) {
    List<String> datacenters =
        nodes.stream().map(node -> String.valueOf(node.getDatacenter())).distinct().toList();
    Set<String> classes = new HashSet<>();
    Stream.of(this, other).forEach(one -> classes.add(String.valueOf(one.options.get(CLASS))));
    if (datacenters.size() != 1 || !classes.equals(Set.of(SIMPLE, NETWORK_TOPOLOGY))) {
      return this;
    }
    int replicas = replicas(datacenters.get(0));
    long racks = nodes.stream().map(Node::getRack).distinct().count();
    if (replicas > 1 && replicas < nodes.size() && racks > 1) {
      return this;
    }
    return isSimple()
        ? of(Map.of(CLASS, NETWORK_TOPOLOGY, datacenters.get(0), Integer.toString(replicas)))
        : of(Map.of(CLASS, SIMPLE, FACTOR, Integer.toString(replicas)));
  }

  /** The change from an earlier replication, which all stored rows have, to this one. */
  public Change since(Replication earlier, @Nullable String datacenter) {
    if (equals(earlier)) {
      return Change.NONE;
    }
    if (!String.valueOf(earlier.options.get(CLASS)).equals(options.get(CLASS))) {
      return Change.OTHER;
    }
    Map<String, Integer> before = earlier.counted(datacenter);
    Map<String, Integer> now = counted(datacenter);
    TreeSet<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(now.keySet());
    int more = 0;
    for (String key : keys) {
      int added = now.getOrDefault(key, 0) - before.getOrDefault(key, 0);
      if (added < 0) {
        return Change.OTHER;
      }
      more += added;
    }
    // The first replica of a data centre shares no quorum with earlier ones.
    boolean overlaps = more == 1 && earlier.replicas(datacenter) > 0;
    return more == 0 ? Change.NONE : overlaps ? Change.ONE_MORE : Change.OTHER;
  }

  /**
   * The numbers of replicas by option, which is a data centre or {@link #FACTOR}. Only with
   * NetworkTopologyStrategy does a given data centre exclude the other options.
   */
  private Map<String, Integer> counted(@Nullable String datacenter) {
    boolean local = datacenter != null && NETWORK_TOPOLOGY.equals(options.get(CLASS));
    return options.entrySet().stream()
        .filter(option -> option.getValue().matches("[0-9]+(/[0-9]+)?")) // "3", or "3/1"
        .filter(option -> !local || option.getKey().equals(datacenter))
        .collect(
            Collectors.toMap(
                Map.Entry::getKey,
                option -> Integer.parseInt(option.getValue().replaceAll("/.*", ""))));
  }
}
