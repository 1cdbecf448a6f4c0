// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static io.holdfast.benchmarks.latency.Restarts.Kind.COLD;
import static io.holdfast.benchmarks.latency.Restarts.Kind.NEW;
import static io.holdfast.benchmarks.latency.Restarts.Kind.WARM;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestartsTest {
  @Test
  void onlyTheFirstCommandToAnEarlierNodesStreamIsCold(@TempDir Path folder) throws IOException {
    assertThat(new Restarts(workload(folder, "abaacab"), 2).kinds())
        .containsExactly(NEW, NEW, WARM, COLD, NEW, WARM, COLD);
  }

  @Test
  void makesAnEighthOfTheCommandsCold(@TempDir Path folder) throws IOException {
    Restarts restarts = Restarts.of(workload(folder, "abcde".repeat(24)));

    assertThat(restarts.nodes()).isEqualTo(4);
    assertThat(restarts.coldShare()).isEqualTo(0.125);
  }

  @Test
  void neverRestartsIfNoStreamIsUsedTwice(@TempDir Path folder) throws IOException {
    assertThat(Restarts.of(workload(folder, "abcdefgh")).nodes()).isEqualTo(1);
  }

  /** Each letter is an event, and names its stream. */
  private static Workload workload(Path folder, String streams) throws IOException {
    List<String> lines =
        streams
            .chars()
            .mapToObj(stream -> "{\"subject\":\"" + stream + "\",\"type\":\"T\",\"data\":1}")
            .toList();
    return new Workload(
        EventLog.read(Files.write(folder.resolve("log"), lines)), lines.size(), Workload.Order.LOG);
  }
}
