// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.test.Release;
import io.holdfast.test.Released;
import java.io.File;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every released setting still exists. {@code ReferenceConfigTest} shows that each is read. */
class ReleasedSettingsTest {
  private static final Released RELEASED = Released.named("settings");

  /** A section without keys counts as a setting. */
  private static Stream<String> names(String path, ConfigValue value) {
    return value instanceof ConfigObject section && !section.isEmpty()
        ? section.entrySet().stream()
            .flatMap(key -> names(path + "." + key.getKey(), key.getValue()))
        : Stream.of(path);
  }

  @Test
  void noNameIsGone() {
    Config reference = ConfigFactory.parseResources("reference.conf").getConfig("holdfast");
    RELEASED.check(names("holdfast", reference.withFallback(FormerSettings.NAMES).root()).toList());
  }

  /** A program may read a default, as with {@code Config.getInt}. */
  @Test
  void eachNumberOfTheLatestReleaseIsStillANumber() {
    Config reference = ConfigFactory.defaultReference().getConfig("holdfast");
    Config released =
        ConfigFactory.parseFile(new File("src/test/released", Release.latest() + ".conf"));
    assertThat(released.getConfig("holdfast").entrySet())
        .filteredOn(setting -> setting.getValue().valueType() == ConfigValueType.NUMBER)
        .isNotEmpty()
        .allSatisfy(setting -> assertThat(reference.getNumber(setting.getKey())).isNotNull());
  }

  @Test
  void aWholeCopyOfTheFirstReferenceIsAccepted() {
    Config copy = ConfigFactory.parseFile(new File("src/test/released/7e87b16.conf"));
    assertThat(names("holdfast", copy.getValue("holdfast")))
        .hasSize(76)
        .allMatch(name -> name.contains(".replication.") || RELEASED.lines().contains(name));

    Config root = copy.withFallback(ConfigFactory.load());
    assertThatCode(() -> EventStoreSettings.of(root)).doesNotThrowAnyException();
    assertThat(Schema.script(root, "holdfast")).contains("'replication_factor': '1'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1908ca47",
        "00a1a07d",
        "a7b76198",
        "186bd455",
        "a2bd545d",
        "37a8bd50",
        "918bfe39"
      })
  void aWholeCopyOfALaterReferenceIsAccepted(String release) {
    Config copy = ConfigFactory.parseFile(new File("src/test/released", release + ".conf"));
    assertThat(RELEASED.lines()).containsAll(names("holdfast", copy.getValue("holdfast")).toList());

    Config root = copy.withFallback(ConfigFactory.load());
    assertThatCode(() -> EventStoreSettings.of(root)).doesNotThrowAnyException();
    assertThat(Schema.script(root, "holdfast")).contains("'replication_factor': '1'");
  }
}
