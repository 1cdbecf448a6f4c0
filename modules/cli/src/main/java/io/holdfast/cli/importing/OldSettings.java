// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the settings of the old plugin that need action. {@code docs/guide/moving-in.md} has the
 * same table.
 *
 * <p>The old plugin is pekko-persistence-cassandra, and a dry run of the import prints the advice.
 * A setting is found in two ways:
 *
 * <ul>
 *   <li>By its path, with the {@link #RULES}: {@code
 *       pekko.persistence.cassandra.journal.event-adapters} must move to {@code
 *       holdfast.journal.event-adapters}.
 *   <li>By its value: {@code pekko.persistence.journal.plugin} still names the old journal.
 * </ul>
 */
final class OldSettings {
  private static final String OWN_SESSION =
      "build the session yourself, and pass it with io.holdfast.cassandra.SessionSetup; give this tool --contact-points";

  /**
   * A row of the table.
   *
   * @param old matches the beginning of a path below the old plugin's section
   * @param ours the path below the store that takes its place, with the groups of {@code old};
   *     empty for none
   * @param action {@code %s} stands for that path
   */
  private record Rule(Pattern old, String ours, String action) {
    Rule(String old, String ours, String action) {
      this(Pattern.compile("(?:" + old + ")(?=\\.|$)"), ours, action);
    }

    /** Our path for an old one that this rule matches, with {@code $1} filled in. */
    String translate(String oldPath) {
      return old.matcher(oldPath).replaceFirst(ours);
    }
  }

  private static final String MOVE = "move it to %s";

  /** The keys that both a journal and a snapshot store have. */
  private static final String SHARED = "circuit-breaker|plugin-dispatcher";

  private static final List<Rule> RULES =
      List.of(
          new Rule("session-provider", "", OWN_SESSION),
          new Rule(
              "service-discovery",
              "",
              "set datastax-java-driver.basic.contact-points, or " + OWN_SESSION),
          new Rule(
              "datastax-java-driver-config",
              "",
              "move the settings of that section to datastax-java-driver"),
          new Rule(
              "(?:\\w+\\.)?(?:read|write)-profile",
              "cassandra.driver-profile",
              "name one profile for all requests in %s"),
          new Rule(
              "journal\\.(event-adapters|event-adapter-bindings|recovery-event-timeout|"
                  + SHARED
                  + ")",
              "journal.$1",
              MOVE),
          new Rule("snapshot\\.(snapshot-is-optional|" + SHARED + ")", "snapshot-store.$1", MOVE),
          new Rule("query\\.refresh-interval", "query.refresh-interval", MOVE),
          new Rule("healthcheck\\.timeout", "health-check.timeout", MOVE),
          new Rule("\\w+\\.keyspace", "cassandra.keyspace", "name a new keyspace in %s"),
          new Rule(
              "\\w+\\.(?:keyspace|tables)-autocreate",
              "cassandra.schema.create",
              "decide on %s, which is on by default"),
          new Rule(
              "\\w+\\.(?:replication-strategy|replication-factor|data-center-replication-factors)",
              "cassandra.schema.replication",
              "set %s before the first import"),
          new Rule(
              "journal\\.target-partition-size",
              "cassandra.partition-size",
              "set %s before the first import"),
          new Rule(
              "\\w+\\.(?:table-compaction-strategy|gc-grace-seconds)",
              "",
              "change the options of Holdfast's tables with CQL, if you need to"),
          new Rule("journal\\.table", "", "give this tool its value with --messages-table"),
          new Rule(
              "journal\\.metadata-table", "", "give this tool its value with --metadata-table"),
          new Rule("snapshot\\.table", "", "give this tool its value with --snapshots-table"),
          new Rule("events-by-tag\\.time-to-live", "feed.retention", "set %s"),
          new Rule(
              "query\\.gap-free-sequence-numbers", "", "if it is off, import with --gaps keep"),
          new Rule(
              "cleanup",
              "",
              "replace each use of the old Cleanup with Holdfast's: the old class deletes only in the old tables"),
          new Rule(
              "coordinated-shutdown-on-error",
              "",
              "Holdfast retries instead; use io.holdfast.journal.HoldfastHealthCheck"),
          new Rule("compatibility", "", "Holdfast needs Apache Cassandra"));

  private static final Pattern PROFILE =
      Pattern.compile(
          "datastax-java-driver\\.profiles\\.(pekko|akka)-persistence-cassandra[\\w-]*");
  private static final String PACKAGE = "org.apache.pekko.persistence.cassandra";
  private static final String JOURNAL_CLASS = ".journal.class";
  private static final Set<String> JOURNALS =
      Set.of(
          PACKAGE + ".journal.CassandraJournal",
          "akka.persistence.cassandra.journal.CassandraJournal");

  private final Config config;
  private final String store;

  /**
   * @param config the application's new configuration
   */
  OldSettings(Config config, String store) {
    this.config = config;
    this.store = store;
  }

  /**
   * The advice for the settings of both configurations, sorted by path. Leaves out a setting whose
   * replacement the new configuration has.
   *
   * @param source the configuration for the old tables; it may be the same as the new one
   */
  List<SettingAdvice> advice(Config source) {
    Map<String, String> actions = new TreeMap<>();
    List<String> sections = Stream.concat(sections(config), sections(source)).distinct().toList();
    Stream.concat(explicitSettings(config), explicitSettings(source))
        .forEach(setting -> adviseOnPath(setting.getKey(), sections, actions));
    Pattern oldNames = oldNames(sections);
    explicitSettings(config).forEach(setting -> adviseOnValue(setting, oldNames, actions));
    return actions.entrySet().stream()
        .map(one -> new SettingAdvice(one.getKey(), one.getValue()))
        .toList();
  }

  /**
   * Matches a value that begins with the old plugin's package or one of its sections. Group 1 is
   * the next word: "journal" in {@code pekko.persistence.cassandra.journal}.
   */
  private static Pattern oldNames(List<String> sections) {
    String anyBeginning =
        Stream.concat(Stream.of(PACKAGE), sections.stream())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    return Pattern.compile("(?:" + anyBeginning + ")(?:\\.|$)([\\w-]*)[\\w.-]*");
  }

  /**
   * The old plugin's section, and its copies. A copy is recognized by its journal's class, which it
   * inherits from the tool's {@code reference.conf}.
   */
  private static Stream<String> sections(Config config) {
    return Stream.concat(
        Stream.of("pekko.persistence.cassandra", "akka.persistence.cassandra"),
        config.entrySet().stream()
            .filter(setting ->
                setting.getKey().endsWith(JOURNAL_CLASS)
                    && values(setting.getValue()).anyMatch(JOURNALS::contains))
            .map(Map.Entry::getKey)
            .map(path -> path.substring(0, path.length() - JOURNAL_CLASS.length())));
  }

  private static Stream<String> values(ConfigValue value) {
    return value instanceof ConfigList list
        ? list.stream().flatMap(OldSettings::values)
        : Stream.of(String.valueOf(value.unwrapped()));
  }

  private void adviseOnValue(
      Map.Entry<String, ConfigValue> setting, Pattern oldNames, Map<String, String> actions) {
    values(setting.getValue())
        .map(oldNames::matcher)
        .filter(Matcher::matches)
        .map(name -> "it names the old plugin; use " + successorOf(name.group(1)))
        .forEach(action -> actions.putIfAbsent(setting.getKey(), action));
  }

  private void adviseOnPath(String path, List<String> sections, Map<String, String> actions) {
    Matcher profile = PROFILE.matcher(path);
    if (profile.lookingAt()) {
      actions.put(
          profile.group(),
          "move timeouts to datastax-java-driver.profiles.holdfast, and choose the quorum with %s.cassandra.consistency"
              .formatted(store));
    }
    for (String section : sections) {
      if (path.startsWith(section + ".")) {
        applyRules(section, path.substring(section.length() + 1), actions);
      }
    }
  }

  private void applyRules(String section, String path, Map<String, String> actions) {
    for (Rule rule : RULES) {
      Matcher match = rule.old().matcher(path);
      if (match.lookingAt()) {
        String matched = match.group(); // such as "journal.event-adapters"
        String rest = path.substring(match.end()); // such as ".orders"
        String ours = store + "." + rule.translate(matched);
        // A section has moved only if each of its settings has.
        String pathToSet = rule.action().equals(MOVE) ? ours + rest : ours;
        boolean isDone = !rule.ours().isEmpty() && isSet(pathToSet);
        if (!isDone) {
          actions.put(section + "." + matched, rule.action().replace("%s", ours));
        }
      }
    }
  }

  private String successorOf(String part) {
    return switch (part) {
      case "healthcheck" -> "io.holdfast.journal.HoldfastHealthCheck";
      case "snapshot" -> store + ".snapshot-store";
      case "journal", "query" -> store + "." + part;
      default -> "the default, or one of your own";
    };
  }

  private boolean isSet(String path) {
    return explicitSettings(config.withOnlyPath(path)).findAny().isPresent();
  }

  /** The settings that are no defaults of a library. */
  private static Stream<Map.Entry<String, ConfigValue>> explicitSettings(Config config) {
    return config.entrySet().stream()
        .filter(setting -> !"reference.conf".equals(setting.getValue().origin().resource()));
  }
}
