// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A section of the configuration. A missing or wrong value ends with an {@link
 * IllegalArgumentException} that names the value's full path and what it must be. For Holdfast's
 * own packages. Immutable. Static methods find the store of a Pekko plugin, and the reverse.
 */
public final class Section {
  /** The path of the default store's sections. */
  public static final String DEFAULT_STORE = "holdfast";

  /** Pekko's timers cannot wait longer than 248 days. */
  private static final Duration LONGEST = Duration.ofDays(200);

  /** Contains the section at its full path, so that all errors name keys in full. */
  private final Config root;

  private final String path;

  private Section(Config root, String path) {
    this.root = root;
    this.path = path;
  }

  /**
   * The section of a store, which contains all its other sections.
   *
   * @throws IllegalArgumentException if there is no such store, or if it has an unknown setting
   */
  public static Section ofStore(Config root, String store) {
    if (!root.hasPath(DEFAULT_STORE + ".journal.class")) {
      ReferenceFiles.check(Section.class.getClassLoader()); // A shaded jar may lack the defaults.
    }
    if (!hasPath(root, store + ".cassandra")) {
      throw new IllegalArgumentException(
          "%s: has no section 'cassandra' with the keyspace of a store; a second store has all sections of the first, as in %s = ${holdfast} { cassandra.keyspace = another }"
              .formatted(store, store));
    }
    UnknownSettings.refuse(root, store);
    return of(root, store);
  }

  /**
   * The section of a store's plugin. It may be outside the store's section, or given at run time.
   *
   * @param kind the name of such a plugin's section in {@code reference.conf}
   * @throws IllegalArgumentException if it has an unknown setting
   */
  public static Section ofPlugin(
      Config root, String store, String kind, Config section, String path) {
    UnknownSettings.refuseInPlugin(root, store, kind, section, path);
    return at(section, path);
  }

  private static boolean hasPath(Config root, String path) {
    try {
      return root.hasPath(path);
    } catch (ConfigException.BadPath e) {
      throw new IllegalArgumentException(
          "no section can be at %s: %s".formatted(path, e.getMessage()), e);
    }
  }

  /** The path of a plugin's section. A plugin of the same store may be given by its name alone. */
  public static String pluginOf(Config root, String store, String named) {
    String ofStore = store + "." + named;
    return named.indexOf('.') < 0 && root.hasPath(ofStore) ? ofStore : named;
  }

  /**
   * The path of the store of the plugin at {@code path}. For {@code tenant2.journal}, that is
   * {@code tenant2} if it has a section {@code cassandra}, and otherwise {@code holdfast}.
   */
  public static String storeAround(Config root, String path) {
    String store = path.substring(0, Math.max(0, path.lastIndexOf('.')));
    if (!store.isEmpty() && root.hasPath(store + ".cassandra")) {
      return store;
    }
    refuseIfOtherKeyspaceMayBeMeant(root, path, store);
    return DEFAULT_STORE;
  }

  private static void refuseIfOtherKeyspaceMayBeMeant(Config root, String path, String parent) {
    if (!root.hasPath(path)) {
      throw new IllegalArgumentException(
          "%s: only a configuration that was given at run time has it, such as journalPluginConfig, and %s would use the keyspace of the store 'holdfast'. Put all sections of a store into the configuration of the actor system"
              .formatted(path, path));
    }
    for (String key : List.of(path + ".keyspace", path + ".cassandra", parent + ".keyspace")) {
      if (!key.startsWith(".") && root.hasPath(key)) { // An empty parent leaves a leading dot.
        throw new IllegalArgumentException(
            "%s: nothing reads it, and %s would use the keyspace of the store 'holdfast'. A keyspace of its own takes a copy of all sections, as in tenant2 = ${holdfast} { cassandra.keyspace = another }, and its plugins, as tenant2.journal"
                .formatted(key, path));
      }
    }
  }

  /**
   * As {@link #storeAround(Config, String)}, for a plugin whose section may have been given at run
   * time. A section at the top level is accepted then, because no store can be around it.
   */
  public static String storeAround(Config root, String path, Config section) {
    boolean isTopLevel = !path.contains(".");
    return storeAround(isTopLevel ? root.withFallback(section.atPath(path)) : root, path);
  }

  /** The section at a path of the whole configuration. */
  public static Section of(Config root, String path) {
    return new Section(root, path);
  }

  /** A section that was extracted from the configuration, as Pekko does for its plugins. */
  public static Section at(Config section, String path) {
    return of(section.atPath(path), path);
  }

  public Section section(String key) {
    return new Section(root, pathOf(key));
  }

  public String pathOf(String key) {
    return path + "." + key;
  }

  public boolean flag(String key) {
    return value(Config::getBoolean, key);
  }

  public String text(String key) {
    return value(Config::getString, key);
  }

  public List<String> texts(String key) {
    return List.copyOf(value(Config::getStringList, key));
  }

  /** A section that may have any keys. */
  public ConfigObject map(String key) {
    return value(Config::getObject, key);
  }

  private <T> T value(BiFunction<Config, String, T> getter, String key) {
    try {
      return getter.apply(root, pathOf(key));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** A whole number from {@code low} to {@code high}, both included. */
  public int integer(String key, int low, int high) {
    return within(key, value(Config::getInt, key), low, high);
  }

  /** Like {@link #integer}, for a size such as {@code 1 MiB}. */
  public int bytes(String key, int low, int high) {
    return within(key, value(Config::getBytes, key), low, high);
  }

  private int within(String key, long value, int low, int high) {
    if (value < low || value > high) {
      throw refused(
          key,
          String.format(Locale.ROOT, "%,d", value),
          String.format(Locale.ROOT, "from %,d to %,d", low, high));
    }
    return (int) value;
  }

  public Duration positiveTime(String key) {
    Duration value = time(key);
    if (value.isZero()) {
      throw refused(key, text(key), "above zero");
    }
    return value;
  }

  /** A duration above zero, of any length; empty for {@code off}. */
  public Optional<Duration> periodOrOff(String key) {
    if (text(key).equals("off")) {
      return Optional.empty();
    }
    Duration value = value(Config::getDuration, key);
    if (value.isNegative() || value.isZero()) {
      throw refused(key, text(key), "above zero, or off");
    }
    return Optional.of(value);
  }

  /** A duration from zero to the longest time of a timer. */
  public Duration time(String key) {
    Duration value = value(Config::getDuration, key);
    if (value.isNegative() || value.compareTo(LONGEST) > 0) {
      throw refused(key, text(key), "from 0 to %s days".formatted(LONGEST.toDays()));
    }
    return value;
  }

  /** The exception for a wrong value. Its message ends with "must be" and {@code must}. */
  public IllegalArgumentException refused(String key, String value, String must) {
    return new IllegalArgumentException("%s = %s: must be %s".formatted(pathOf(key), value, must));
  }
}
