// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without a transformer, a shaded jar has the {@code reference.conf} of one library. */
class ReferenceFilesTest {
  @TempDir private Path jar;

  private static List<String> files() throws IOException {
    List<String> texts = new ArrayList<>();
    for (URL file :
        Collections.list(Section.class.getClassLoader().getResources("reference.conf"))) {
      try (var in = file.openStream()) {
        texts.add(new String(in.readAllBytes(), UTF_8));
      }
    }
    return texts;
  }

  private URLClassLoader shaded(String reference) throws IOException {
    Files.writeString(jar.resolve("reference.conf"), reference);
    return new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
  }

  @Test
  void namesTheTransformerWhicheverFileIsKept() throws IOException {
    assertThat(files()).hasSizeGreaterThan(5);
    for (String kept : files()) {
      try (URLClassLoader loader = shaded(kept)) {
        assertThatThrownBy(() -> ReferenceFiles.check(loader))
            .hasMessageContaining("AppendingTransformer");
      }
    }
  }

  @Test
  void ourFileAloneNamesItBeforeAnActorSystemStarts() throws IOException {
    try (URLClassLoader loader =
        shaded(Files.readString(Path.of("src/main/resources/reference.conf")))) {
      assertThatThrownBy(() -> ConfigFactory.load(loader))
          .hasMessageContaining("AppendingTransformer");
    }
  }

  @Test
  void acceptsTheJoinedFiles() throws IOException {
    try (URLClassLoader loader = shaded(String.join("\n", files()))) {
      ReferenceFiles.check(loader);
      assertThat(ConfigFactory.load(loader).getStringList("pekko.library-extensions"))
          .hasSizeGreaterThan(1)
          .first()
          .asString()
          .endsWith("JacksonCheck");
    }
  }
}
