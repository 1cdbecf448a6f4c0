// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A short run through the command that people use, on one replica, which stays. The run prints its
 * seed, another one each time; {@code ./chaos run --seed N} has more of it.
 */
@Tag("slow")
class ChaosRunTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void nothingIsFoundUnderFaults() throws IOException {
    StringWriter printed = new StringWriter();
    PrintWriter console = ChaosMain.commandLine().getOut();
    PrintWriter both = new PrintWriter(new BothWriters(console, printed), true);
    int exit =
        ChaosMain.commandLine()
            .setOut(both)
            .setErr(both)
            .execute(
                "run",
                "--minutes=0.25",
                "--calm=10",
                "--replicas=1",
                "--faults=applications,links",
                "--heap=512m",
                // With Pekko's default, the shards of a killed application move after 45 s.
                "--set=pekko.cluster.split-brain-resolver.stable-after=3s",
                // On a busy machine, applications would take each other and Cassandra for dead.
                "--set=pekko.cluster.failure-detector.acceptable-heartbeat-pause=15s",
                "--set=datastax-java-driver.advanced.heartbeat.timeout=8s",
                "--set=datastax-java-driver.profiles.holdfast.basic.request.timeout=8s",
                "--output=" + folder);

    assertThat(exit).as("the exit code of this run:%n%s", printed).isZero();
    assertThat(printed.toString()).contains("Verdict: nothing found", "Files in " + folder);
    assertThat(folder.resolve("app-1.log")).exists();
    JsonNode verdict =
        JsonMapper.builder().build().readTree(folder.resolve("verdict.json").toFile());
    assertThat(verdict.at("/operations/append/ok").asLong()).isPositive();
    assertThat(verdict.at("/operations/persist/ok").asLong()).isPositive();
    assertThat(verdict.at("/operations/readLedger/ok").asLong()).isPositive();
    assertThat(verdict.at("/reached/rebuilds finished").asLong()).isPositive();
    assertThat(verdict.get("faults")).isNotEmpty();
  }
}
