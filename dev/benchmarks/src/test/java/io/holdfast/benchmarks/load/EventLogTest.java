// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventLogTest {
  private static final int STREAMS = 13_087;

  @TempDir Path folder = Path.of("");

  @Test
  void theGeneratedLogHasTheSizeOfTheOneThatItImitates() {
    EventLog log = EventLog.generate();

    assertThat(IntStream.range(0, STREAMS).map(stream -> log.events(stream).size()).sum())
        .isEqualTo(262_200);
    assertThat(log.events(STREAMS)).isSameAs(log.events(0));
  }

  @Test
  void readsTheStreamsOfACompressedFile() throws Exception {
    Path file = folder.resolve("log.ndjson.gz");
    try (OutputStream lines = new GZIPOutputStream(Files.newOutputStream(file))) {
      lines.write(
          """
          {"subject":"a","type":"Opened","data":1}
          {"subject":"b","type":"Opened","data":2}
          {"subject":"a","type":"Closed","data":3,"userid":"ada"}
          """
              .getBytes(StandardCharsets.UTF_8));
    }
    EventLog log = EventLog.of(file.toString());

    assertThat(log.events(0))
        .containsExactly(
            new StreamEvent("Opened", JsonNodeFactory.instance.numberNode(1), null),
            new StreamEvent("Closed", JsonNodeFactory.instance.numberNode(3), "ada"));
    assertThat(log.events(1)).hasSize(1);
    assertThat(log.events(2)).isSameAs(log.events(0));
    assertThat(IntStream.range(0, 5).map(log::streamOf)).containsExactly(0, 1, 0, 2, 3);
  }

  @Test
  void refusesALineThatIsNoEvent() throws Exception {
    Path file = Files.writeString(folder.resolve("log.ndjson"), "{\"type\":\"Opened\"}\n");

    assertThatThrownBy(() -> EventLog.read(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("without subject");
  }
}
