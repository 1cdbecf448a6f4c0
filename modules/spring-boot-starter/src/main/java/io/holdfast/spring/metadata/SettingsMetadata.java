// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.metadata;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lets editors complete and explain the settings of Holdfast in {@code application.properties}. It
 * adds them to the metadata that Spring's annotation processor has written for the starter's own
 * settings. Names, defaults and descriptions come from {@code reference.conf}.
 */
public final class SettingsMetadata {
  /** A setting with its full path. */
  record Setting(String name, ConfigValue value, String description) {
    /** The type that editors check values against. Times and sizes are strings, such as "10 s". */
    String type() {
      if (isSwitch()) {
        return Boolean.class.getName();
      } else if (value.valueType() == ConfigValueType.NUMBER) {
        return Integer.class.getName();
      }
      return value.valueType() == ConfigValueType.OBJECT
          ? "java.util.Map<java.lang.String,java.lang.String>"
          : String.class.getName();
    }

    private boolean isSwitch() {
      return value.unwrapped().equals("on") || value.unwrapped().equals("off");
    }

    private ObjectNode toJson() {
      ObjectNode json = MAPPER.createObjectNode();
      json.put("name", name).put("type", type()).put("description", description);
      if (isSwitch()) {
        json.put("defaultValue", value.unwrapped().equals("on"));
      } else if (value.valueType() != ConfigValueType.OBJECT) {
        json.putPOJO("defaultValue", value.unwrapped());
      }
      return json;
    }
  }

  private static final ObjectMapper MAPPER = new ObjectMapper();

  private SettingsMetadata() {}

  /**
   * Adds the settings.
   *
   * @param arguments the folder with the compiled classes and the metadata
   */
  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0], "META-INF", "spring-configuration-metadata.json");
    ObjectNode metadata = (ObjectNode) MAPPER.readTree(file.toFile());
    List<Setting> settings = settings();
    Set<String> names = settings.stream().map(Setting::name).collect(Collectors.toSet());
    ArrayNode all = MAPPER.createArrayNode();
    for (var property : metadata.withArray("properties")) {
      boolean isFromEarlierRun = names.contains(property.path("name").asText());
      if (!isFromEarlierRun) {
        all.add(property);
      }
    }
    settings.forEach(setting -> all.add(setting.toJson()));
    metadata.set("properties", all);
    MAPPER.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), metadata);
  }

  /** All settings of Holdfast, in the order of {@code reference.conf}. */
  static List<Setting> settings() {
    List<Setting> settings = new ArrayList<>();
    ConfigObject all = ConfigFactory.parseResources("reference.conf").getObject("holdfast");
    addTo(settings, "holdfast", all, "");
    return settings;
  }

  /**
   * Adds the settings of a section. A comment explains all settings that follow it without an empty
   * line, and the comment of a section those at its beginning.
   */
  private static void addTo(
      List<Setting> settings, String path, ConfigObject section, String sectionComment) {
    List<Map.Entry<String, ConfigValue>> entries = new ArrayList<>(section.entrySet());
    entries.sort(Comparator.comparingInt(entry -> line(entry.getValue())));
    String description = sectionComment;
    int previousLine = line(section);
    for (Map.Entry<String, ConfigValue> entry : entries) {
      String name = path + "." + entry.getKey();
      ConfigValue value = entry.getValue();
      String comment = String.join(" ", value.origin().comments()).replaceAll("\\s+", " ").strip();
      boolean sharesPreviousComment = comment.isEmpty() && line(value) == previousLine + 1;
      if (!sharesPreviousComment) {
        description = comment;
      }
      previousLine = line(value);
      if (value instanceof ConfigObject inner && !inner.isEmpty()) {
        addTo(settings, name, inner, description);
      } else {
        settings.add(new Setting(name, value, description));
      }
    }
  }

  private static int line(ConfigValue value) {
    return value.origin().lineNumber();
  }
}
