// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checkpoint files in the form that the releases write. */
class CheckpointTest {
  @TempDir Path folder;

  /** Only part 1 of the pass is done. */
  private Checkpoint written(int version, int pass) throws IOException {
    String content =
        """
        {"version": %s, "keyspace": "shop 1", "pass": %s, "done": [2],
         "logEnds": {"00000000-0000-0001-0000-000000000002": 7}, "laterPositions": {},
         "logged": [5], "stored": [6],
         "findings": [{"kind": "PARTIAL_BATCH", "subject": "a", "first": 1, "last": 2, "detail": ""}],
         "unlogged": [{"persistenceId": "b", "firstSequenceNr": 1, "lastSequenceNr": 2, "epoch": 3}],
         "lost": [], "unknownWriters": [], "streams": 3, "events": 40}
        """
            .formatted(version, pass);
    Path file = folder.resolve("checkpoint");
    new CBORMapper().writeValue(file.toFile(), new ObjectMapper().readTree(content));
    return new Checkpoint(file, "shop 1");
  }

  @ParameterizedTest
  @CsvSource({
    "4, 2, 2, 16, 32",
    "4, 3, 3, 1, 2",
    "4, 6, 6, 0, 0",
    "4, 11, 6, 0, 0",
    "6, 2, 2, 16, 32",
    "6, 3, 3, 1, 2",
    "6, 6, 6, 16, 32",
    "6, 7, 7, 1, 2",
    "6, 10, 10, 16, 32",
    "7, 2, 2, 1, 2"
  })
  void keepsTheWorkThatIsDoneAndSkipsNoOther(
      int version, int pass, int nextPass, int doneFrom, int doneTo) throws IOException {
    Checkpoint.State state = written(version, pass).load().orElseThrow();

    assertThat(state.pass()).isEqualTo(nextPass);
    assertThat(state.done().stream().toArray())
        .isEqualTo(IntStream.range(doneFrom, doneTo).toArray());
    assertThat(state.knowledge().events().sum()).isEqualTo(40);
    assertThat(state.knowledge().logEnds()).containsEntry(new UUID(1, 2), 7L);
    assertThat(state.knowledge().findings().all())
        .containsExactly(new Finding(FindingKind.PARTIAL_BATCH, "a", 1, 2));
  }

  @Test
  void refusesAFileOfALaterBuild() throws IOException {
    assertThatThrownBy(written(8, 0)::load).hasMessageContaining("delete it to begin anew");
  }
}
