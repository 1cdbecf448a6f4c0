// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;

/** Lets Holdfast's defaults yield to the application's settings, in a resolved configuration. */
public final class ApplicationSettings {
  private static final String SHUTDOWN = "pekko.coordinated-shutdown.";

  /** The phases whose timeouts the plugin and the starter raise in their {@code reference.conf}. */
  private static final List<String> RAISED_PHASES =
      List.of("before-service-unbind", "service-stop", "before-cluster-shutdown");

  private ApplicationSettings() {}

  /** Whether the application has set a value, even if it equals the default. */
  public static boolean isChosen(ConfigValue value) {
    String file = value.origin().resource();
    return file == null || !(file.equals("reference.conf") || file.startsWith("io/holdfast/"));
  }

  /** Replaces the defaults of libraries, but no setting of the application. */
  public static Config withDefaults(Config config, Config defaults) {
    Config result = config;
    for (Map.Entry<String, ConfigValue> setting : defaults.entrySet()) {
      String path = setting.getKey();
      if (!config.hasPath(path) || !isChosen(config.getValue(path))) {
        result = result.withValue(path, setting.getValue());
      }
    }
    return result;
  }

  /** Keeps Holdfast's timeout of a phase from shortening {@code default-phase-timeout}. */
  public static Config withTimeForTasks(Config config) {
    String general = SHUTDOWN + "default-phase-timeout";
    Config result = config;
    for (String phase : RAISED_PHASES) {
      String path = SHUTDOWN + "phases." + phase + ".timeout";
      if (config.hasPath(path)
          && config.getDuration(path).compareTo(config.getDuration(general)) < 0) {
        result = withDefaults(result, config.getValue(general).atPath(path));
      }
    }
    return result;
  }
}
