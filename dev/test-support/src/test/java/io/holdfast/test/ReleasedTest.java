// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleasedTest {
  private Path file;

  @BeforeEach
  void release(@TempDir Path folder) throws IOException {
    file = Files.writeString(folder.resolve("flags.txt"), "--heap\n--seed\n");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failsIfALineIsGone(boolean isRecording) {
    assertThatThrownBy(() -> new Released(file, isRecording).check(List.of("--heap", "--seeds")))
        .hasMessageContainingAll("Restore them", "CHANGELOG.md")
        .hasMessageEndingWith("\n--seed");
    assertThat(file).hasContent("--heap\n--seed\n");
  }

  @Test
  void failsUntilANewLineIsRecorded() {
    List<String> offered = List.of("--seed", "--lag", "--heap");
    assertThatThrownBy(() -> new Released(file, false).check(offered))
        .hasMessageContaining("-Dholdfast.test.record")
        .hasMessageEndingWith("\n--lag");

    new Released(file, true).check(offered);

    new Released(file, false).check(offered);
    assertThat(file).hasContent("--heap\n--lag\n--seed\n");
  }
}
