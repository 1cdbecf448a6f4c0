// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/** Keeps deprecated settings working. {@code former-settings.conf} lists their names. */
public final class FormerSettings {
  /** The successors, by the former paths within a store. */
  static final Config NAMES =
      ConfigFactory.parseResources(FormerSettings.class, "/io/holdfast/former-settings.conf")
          .getConfig(Section.DEFAULT_STORE);

  private static final Config DEFAULTS =
      ConfigFactory.defaultReferenceUnresolved(FormerSettings.class.getClassLoader())
          .getConfig(Section.DEFAULT_STORE + ".advanced")
          .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));

  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private FormerSettings() {}

  /** Logs a warning once in a JVM, because several parts of a node read the same section. */
  public static void warn(String text) {
    if (WARNED.add(text)) {
      // No static field: PrintSchema loads this class, and must not start the logging.
      LoggerFactory.getLogger(FormerSettings.class).warn("{}", text);
    }
  }

  /** Refuses {@code fencing = off}. Warns of former names, also in sections that are never read. */
  static void check(Section store) {
    if (store.has("journal.fencing") && !store.flag("journal.fencing")) {
      throw store.refused(
          "journal.fencing",
          "off",
          "removed, because the fence is always on. First stop all nodes that run without it");
    }
    for (String part : NAMES.root().keySet()) {
      var _ = advanced(store, part); // for its warnings
    }
  }

  /** As {@link #advanced(Section, String, Section)}, for the store's own section of the part. */
  public static Section advanced(Section store, String part) {
    return advanced(store, part, store.section(part));
  }

  /**
   * The section {@code advanced} as one part of a store sees it: a former setting of the part
   * replaces its successor, unless the successor differs from its default.
   *
   * @param part the name of the part's section in {@code reference.conf}
   * @param section the part's section; that of a plugin may be anywhere
   */
  public static Section advanced(Section store, String part, Section section) {
    Section advanced = store.section("advanced");
    Section merged = advanced;
    for (Map.Entry<String, ConfigValue> renaming : NAMES.getConfig(part).entrySet()) {
      if (!section.has(renaming.getKey())) {
        continue;
      }
      String former = section.pathOf(renaming.getKey());
      String successor = renaming.getValue().unwrapped().toString();
      if (successor.isEmpty()) { // Only journal.fencing has none.
        warn(former + " is deprecated, because the fence is always on; remove it");
      } else if (advanced.text(successor).equals(DEFAULTS.getString(successor))) {
        warn("%s is deprecated; set %s instead".formatted(former, advanced.pathOf(successor)));
        merged = merged.redirect(successor, section, renaming.getKey());
      } else {
        warn(
            "%s is deprecated, and has no effect because %s is set; remove it"
                .formatted(former, advanced.pathOf(successor)));
      }
    }
    return merged;
  }
}
