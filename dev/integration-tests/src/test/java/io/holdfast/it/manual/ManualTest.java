// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.manual;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.PageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A planted manual, with a call and a setting that this build lacks. */
class ManualTest {
  private static final String README =
      """
      Call `countEvents` often.

      ```java
      class Orders {
        Object count(io.holdfast.eventstore.EventStore store) {
          return store.countEvents("Order|17");
        }
      }
      ```
      """;
  private static final String GUIDE = "```hocon\nholdfast.cassandra.key-space = shop\n```\n";
  private static final String CHANGELOG =
      """
      ## From the previous build

      | before | now |
      |---|---|
      | `countEvents` | `getStreamVersion` |
      | `key-space` | `keyspace` |

      ## Older

      | `store.count` | gone |
      """;

  @TempDir private Path folder;
  private Manual manual;

  @BeforeEach
  void plant() throws IOException {
    Files.writeString(folder.resolve("README.md"), README);
    Files.writeString(Files.createDirectory(folder.resolve("docs")).resolve("guide.md"), GUIDE);
    manual = Manual.in(folder);
  }

  private Manual after(String inChangelog, String text, String replacement) {
    return manual.after(List.of(new UpgradeStep(inChangelog, text, replacement)), CHANGELOG);
  }

  @Test
  void aBrokenCallCompilesOnlyAfterItsStep() throws IOException {
    assertThatThrownBy(() -> PageCompiler.compile(manual.page("README.md"), folder))
        .hasMessageContainingAll("cannot find symbol", "countEvents");

    Manual mended = after("`countEvents`", ".countEvents(", ".getStreamVersion(");

    PageCompiler.compile(mended.page("README.md"), folder);
  }

  @Test
  void aFormerSettingIsKnownOnlyAfterItsStep() {
    assertThatThrownBy(() -> PageSettings.assertKnown(manual.page("docs/guide.md")))
        .hasMessageContaining("key-space");

    PageSettings.assertKnown(after("`key-space`", "key-space", "keyspace").page("docs/guide.md"));
  }

  @Test
  void refusesAStepThatTheTableLacks() {
    assertThatThrownBy(() -> after("`store.count`", ".countEvents(", ".getStreamVersion("))
        .hasMessageContaining("add a row");
  }

  @Test
  void refusesAStepThatChangesNoCode() {
    assertThatThrownBy(() -> after("`countEvents`", "`countEvents`", "`getStreamVersion`"))
        .hasMessageContaining("changes no block of code");
  }
}
