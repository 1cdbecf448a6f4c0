// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import com.datastax.oss.driver.api.core.config.TypedDriverOption;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that exist: those of all {@code reference.conf} files, and those that the driver
 * reads although its file has no value for them.
 */
final class KnownSettings {
  /** The sections that may stand in Spring's environment. */
  static final Set<String> SECTIONS = Set.of("holdfast", "pekko", "datastax-java-driver");

  private static final Pattern ELEMENT = Pattern.compile("(.+)_([0-9]{1,9})");

  private final Map<String, List<String>> byVariable = new HashMap<>();
  private final Set<List<String>> lists = new HashSet<>();

  private KnownSettings() {}

  static KnownSettings in(ClassLoader loader) {
    KnownSettings known = new KnownSettings();
    Config reference = ConfigFactory.defaultReference(loader);
    for (String section : SECTIONS) {
      reference
          .getConfig(section)
          .entrySet()
          .forEach(setting ->
              known.add(
                  section + "." + setting.getKey(),
                  setting.getValue().valueType() == ConfigValueType.LIST));
    }
    for (TypedDriverOption<?> option : TypedDriverOption.builtInValues()) {
      known.add(
          "datastax-java-driver." + option.getRawOption().getPath(),
          option.getExpectedType().getRawType().equals(List.class));
    }
    for (String file : List.of("username-file", "password-file")) { // of FileAuthProvider
      known.add("datastax-java-driver.advanced.auth-provider." + file, /* isList= */ false);
    }
    // Without its module, this setting must be refused, not ignored.
    known.add("holdfast.kubernetes.enabled", /* isList= */ false);
    // The fence cannot be turned off: the store must see this variable to refuse it.
    known.add("holdfast.journal.fencing", /* isList= */ false);
    return known;
  }

  /** Registers a path with both names that Spring Boot gives to its variable. */
  private void add(String path, boolean isList) {
    List<String> elements = ConfigUtil.splitPath(path);
    if (isList) {
      lists.add(elements);
    }
    String name = String.join("_", elements).toUpperCase(Locale.ROOT);
    byVariable.put(name.replace("-", ""), elements);
    byVariable.put(name.replace('-', '_'), elements);
  }

  /**
   * The path of the setting that an environment variable names, such as {@code
   * HOLDFAST_CASSANDRA_KEYSPACE}. Empty if there is none: Kubernetes makes variables such as {@code
   * HOLDFAST_SERVICE_HOST}, which mean something else. {@code PEKKO_CLUSTER_SEEDNODES_0} names an
   * element of a list.
   *
   * @throws IllegalArgumentException if it names an advanced setting in another section
   */
  List<String> pathOfVariable(String name) {
    if (name.startsWith("HOLDFAST_") && !byVariable.containsKey(name)) {
      refuseIfMisplaced(name);
    }
    Matcher element = ELEMENT.matcher(name);
    List<String> list = element.matches() ? path(element.group(1)) : List.of();
    return isList(list)
        ? Stream.concat(list.stream(), Stream.of("[%s]".formatted(element.group(2)))).toList()
        : path(name);
  }

  /**
   * Refuses a variable that begins with a store's section, and ends with a setting of {@code
   * advanced}. Other unknown variables may be the application's own.
   */
  private void refuseIfMisplaced(String name) {
    String plain = name.replace("_", "");
    List<List<String>> ours =
        byVariable.values().stream().filter(path -> path.getFirst().equals("holdfast")).toList();
    if (ours.stream().noneMatch(path -> plain.startsWith(joined("", path.subList(0, 2))))) {
      return;
    }
    for (List<String> path : ours) {
      if (path.get(1).equals("advanced")
          && plain.endsWith(joined("", path.subList(2, path.size())))) {
        throw new IllegalArgumentException(
            "%s: there is no such setting; the nearest is %s".formatted(name, joined("_", path)));
      }
    }
  }

  private static String joined(String separator, List<String> path) {
    return String.join(separator, path).replace("-", "").toUpperCase(Locale.ROOT);
  }

  private List<String> path(String variable) {
    return byVariable.getOrDefault(variable, List.of());
  }

  /** Whether the setting is a list. */
  boolean isList(List<String> path) {
    return lists.contains(path);
  }
}
