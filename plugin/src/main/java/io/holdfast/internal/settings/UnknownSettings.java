// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static io.holdfast.internal.errors.Spelling.distance;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds unknown settings of a store, whose name or section is wrong. Without this check they would
 * have no effect, and no message would say so.
 */
final class UnknownSettings {
  /** Settings that are not in {@code reference.conf}. An empty section may have any keys. */
  private static final Config OTHERS =
      ConfigFactory.parseString(
          """
          # Read by Pekko.
          journal { event-adapters {}, event-adapter-bindings {} }

          # System properties of the embedded Cassandra.
          cassandra { java-home = "", cache = "", jars = "" }

          # A configuration may be shared with a program that lacks these modules. If a module is there, its keys count.
          console {}, kubernetes {}

          # The Spring Boot starter, the testkit, the sample application, benchmarks and chaos testing.
          spring {}, test {}, sample {}, demo {}, benchmarks {}, chaos {}
          """);

  /** For sections that Pekko reads, the paths of Pekko's defaults. */
  private static final Map<String, String> PEKKO_DEFAULTS =
      Map.of(
          "journal", "pekko.persistence.journal-plugin-fallback",
          "query", "pekko.persistence.journal-plugin-fallback",
          "snapshot-store", "pekko.persistence.snapshot-store-plugin-fallback",
          "journal-dispatcher", "pekko.actor.default-dispatcher",
          "stream-dispatcher", "pekko.actor.default-dispatcher");

  private final String store;
  private final ConfigObject known;
  private final List<String> knownPaths = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private UnknownSettings(Config root, String store) {
    this.store = store;
    this.known = knownSettings(root);
    addPaths("", known);
  }

  /** Throws if there are unknown settings, and names a similar known one for each. */
  static void refuse(Config root, String store) {
    UnknownSettings unknown = new UnknownSettings(root, store);
    unknown.compare(store, "", root.getObject(store), unknown.known);
    unknown.throwProblems();
  }

  /** The same for the section of a plugin, which has the settings of the store's {@code kind}. */
  static void refuseInPlugin(Config root, String store, String kind, Config section, String path) {
    UnknownSettings unknown = new UnknownSettings(root, store);
    unknown.compare(path, kind + ".", section.root(), unknown.known.toConfig().getObject(kind));
    unknown.throwProblems();
  }

  private void throwProblems() {
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
  }

  private static ConfigObject knownSettings(Config root) {
    Config known =
        ConfigFactory.defaultReferenceUnresolved(UnknownSettings.class.getClassLoader())
            .getConfig(Section.DEFAULT_STORE)
            .withFallback(OTHERS);
    for (Map.Entry<String, String> section : PEKKO_DEFAULTS.entrySet()) {
      if (root.hasPath(section.getValue())) {
        known = known.withFallback(root.getConfig(section.getValue()).atPath(section.getKey()));
      }
    }
    return known.root();
  }

  private void addPaths(String prefix, ConfigObject section) {
    section.forEach((key, value) -> {
      String path = prefix + ConfigUtil.joinPath(key);
      knownPaths.add(path);
      if (value instanceof ConfigObject inner) {
        addPaths(path + ".", inner);
      }
    });
  }

  /**
   * @param at the full path of {@code section}
   * @param prefix the path of {@code knownSection} within a store, with its dot
   */
  private void compare(String at, String prefix, ConfigObject section, ConfigObject knownSection) {
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(section).entrySet()) {
      String key = ConfigUtil.joinPath(entry.getKey());
      ConfigValue value = entry.getValue();
      ConfigValue knownValue =
          knownSection.getOrDefault(entry.getKey(), sectionOfSamePlugin(value));
      if (knownValue == null) {
        String own =
            prefix.isEmpty() ? ", and your own settings belong outside '%s'".formatted(store) : "";
        String remedy =
            nearest(prefix + key)
                .map(other -> "the nearest is %s.%s".formatted(store, other))
                .orElse("remove it");
        problems.add("%s.%s: there is no such setting%s; %s".formatted(at, key, own, remedy));
      } else if (value instanceof ConfigObject inner
          && knownValue instanceof ConfigObject knownInner
          && !knownInner.isEmpty()) { // An empty section allows any keys.
        compare(at + "." + key, prefix + key + ".", inner, knownInner);
      }
    }
  }

  /**
   * The first known section with the same plugin class. A further plugin, such as {@code
   * holdfast.other-journal}, has the same settings.
   */
  private @Nullable ConfigValue sectionOfSamePlugin(ConfigValue section) {
    String name = className(section);
    return name.isEmpty()
        ? null
        : known.values().stream()
            .filter(first -> className(first).equals(name))
            .findFirst()
            .orElse(null);
  }

  private static String className(ConfigValue section) {
    return section instanceof ConfigObject plugin && plugin.toConfig().hasPath("class")
        ? plugin.toConfig().getString("class")
        : "";
  }

  /**
   * Prefers a setting with the same name in another section. Empty if no name is similar, because a
   * user might give the value to an unrelated setting.
   */
  private Optional<String> nearest(String path) {
    String name = name(path).toLowerCase(Locale.ROOT);
    return knownPaths.stream()
        .filter(other -> isSimilar(name, name(other)))
        .min(
            Comparator.comparingInt((String other) -> distance(name, name(other)))
                .thenComparingInt(other -> distance(path, other)));
  }

  private static boolean isSimilar(String one, String other) {
    return distance(one, other) <= Math.max(one.length(), other.length()) / 2;
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }
}
