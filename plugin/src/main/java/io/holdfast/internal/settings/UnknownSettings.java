// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static io.holdfast.internal.errors.Spelling.distance;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds unknown settings of a store, whose name or section is wrong. Without this check they would
 * have no effect, and no message would say so. An application may have settings of its own beside
 * the store's sections, if they do not resemble ours; these get only a warning.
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
  private final List<String> currentPaths = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private UnknownSettings(String store, ConfigObject current) {
    this.store = store;
    this.known = current.withFallback(FormerSettings.NAMES);
    addPaths("", current); // Former names are accepted, but never suggested.
  }

  /** Throws if there are unknown settings, and names the most similar known one for each. */
  static void refuse(Config root, String store) {
    UnknownSettings unknown = new UnknownSettings(store, currentSettings(root));
    unknown.compare("", root.getObject(store), unknown.known);
    if (!unknown.problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", unknown.problems));
    }
  }

  private static ConfigObject currentSettings(Config root) {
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
      currentPaths.add(path);
      if (value instanceof ConfigObject inner) {
        addPaths(path + ".", inner);
      }
    });
  }

  private void compare(String prefix, ConfigObject section, ConfigObject knownSection) {
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(section).entrySet()) {
      String key = entry.getKey();
      ConfigValue value = entry.getValue();
      String path = prefix + ConfigUtil.joinPath(key);
      ConfigValue knownValue = knownSection.getOrDefault(key, sectionOfSamePlugin(value));
      boolean isTopLevel = prefix.isEmpty();
      if (knownValue == null && isTopLevel && belongsToApplication(key, value)) {
        FormerSettings.warn( // Logs each text only once.
            "%s.%s is no setting of Holdfast, and is ignored; the nearest is %s.%s. Put settings of your own outside '%s'"
                .formatted(store, path, store, nearest(path), store));
      } else if (knownValue == null) {
        problems.add(
            "%s.%s: there is no such setting; the nearest is %s.%s"
                .formatted(store, path, store, nearest(path)));
      } else if (value instanceof ConfigObject inner
          && knownValue instanceof ConfigObject knownInner
          && !knownInner.isEmpty()) { // An empty section allows any keys.
        compare(path + ".", inner, knownInner);
      }
    }
  }

  /** Whether an entry beside the store's sections is probably the application's own. */
  private boolean belongsToApplication(String name, ConfigValue value) {
    return known.keySet().stream().noneMatch(ours -> normalized(ours).equals(normalized(name)))
        // These modules have common names, such as "port", which an application may use, too.
        && !resemblesAnyIn(name, value, known.withoutKey("console").withoutKey("kubernetes"));
  }

  private static String normalized(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }

  /** Whether an entry is probably one from any level of a known section, misspelt or misplaced. */
  private static boolean resemblesAnyIn(String name, ConfigValue value, ConfigObject section) {
    return section.entrySet().stream()
        .anyMatch(ours ->
            resembles(name, value, ours.getKey(), ours.getValue())
                || (ours.getValue() instanceof ConfigObject inner
                    && resemblesAnyIn(name, value, inner)));
  }

  /** Sections resemble each other if their names are roughly alike, and they share a key. */
  private static boolean resembles(
      String name, ConfigValue value, String ourName, ConfigValue ours) {
    if (!(value instanceof ConfigObject section)) {
      return isSpeltLike(name, ourName);
    }
    if (!(ours instanceof ConfigObject ourSection)) {
      return false;
    }
    if (ourSection.isEmpty()) {
      return isSpeltLike(name, ourName);
    }
    boolean isRoughlyAlike =
        distance(normalized(name), normalized(ourName)) <= Math.max(2, ourName.length() / 3);
    return isRoughlyAlike && section.keySet().stream().anyMatch(key -> hasKey(ourSection, key));
  }

  /** Whether a section has this key at any level, allowing for typos. */
  private static boolean hasKey(ConfigObject section, String key) {
    return section.entrySet().stream()
        .anyMatch(ours ->
            isSpeltLike(key, ours.getKey())
                || (ours.getValue() instanceof ConfigObject inner && hasKey(inner, key)));
  }

  /** Allows one typo in a name of 6–10 characters, two in one of 11–15, and so on. */
  private static boolean isSpeltLike(String name, String ours) {
    return distance(name, ours) <= (ours.length() - 1) / 5;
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

  /** Prefers a setting with the same name in another section. */
  private String nearest(String path) {
    return Collections.min(
        currentPaths,
        Comparator.comparingInt((String other) -> distance(name(path), name(other)))
            .thenComparingInt(other -> distance(path, other)));
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }
}
