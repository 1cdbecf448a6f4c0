// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guide's persistent actor on the README's node. It has the default timeouts. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class FirstActorTest {
  /** Pekko's Jackson module is not on this class path, because every actor system would load it. */
  private static final String SERIALIZER =
      """
      public class Items extends org.apache.pekko.serialization.JSerializer {
        public int identifier() { return 4711; }
        public boolean includeManifest() { return false; }
        public byte[] toBinary(Object event) { return ((ItemAdded) event).item().getBytes(); }
        public Object fromBinaryJava(byte[] bytes, Class<?> type) {
          return new ItemAdded(new String(bytes));
        }
      }
      """;

  @Test
  void recoversItsItemsInTheNextRun(@TempDir Path folder) throws IOException {
    Page guide = Page.ofDocs("guide/pekko.md");
    PageCompiler.compile(guide, folder, SERIALIZER);
    Files.writeString(
        folder.resolve("application.conf"),
        String.join(
            "\n",
            Page.ofDocs("../README.md").blocks("hocon").get(0).code(),
            guide.blocks("hocon").get(1).code().replace("com.example.", ""),
            "pekko.actor.serializers.jackson-json = Items"));

    assertThat(Program.run(folder, "Carts")).contains("Items: 1");
    assertThat(Program.run(folder, "Carts")).contains("Items: 2");
  }
}
