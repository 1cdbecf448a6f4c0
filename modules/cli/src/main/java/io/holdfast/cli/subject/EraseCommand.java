// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subject;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.serialization.StoredKey;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Erases subjects. */
@Command(
    name = "erase",
    description =
        "Destroys the keys of subjects, so that the payloads encrypted for them can no"
            + " longer be read. Erase them again after you restore a backup.")
public final class EraseCommand extends KeyspaceCommand {
  private static final int SUBJECTS_AT_ONCE = 100;

  /**
   * The result, for other programs.
   *
   * @param unknown subjects for whom nothing was encrypted
   */
  record Erased(List<String> erased, List<String> unknown) {}

  @Parameters(arity = "1..*", paramLabel = "SUBJECT", description = "The ids of the subjects.")
  private List<String> subjects = List.of();

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected int run(KeyspaceReader keyspace) {
    for (String subject : subjects) {
      StoredKey.problem(subject)
          .ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
          });
    }
    confirmation.require(
        "Nobody will ever read the payloads again that are encrypted for these subjects: %s."
            .formatted(String.join(", ", subjects)),
        this::tell);
    Erased result = new Erased(new ArrayList<>(), new ArrayList<>());
    try (LocalNode node = LocalNode.start(keyspace)) {
      ErasureLog log = new ErasureLog(node.subjectKeys());
      for (int from = 0; from < subjects.size(); from += SUBJECTS_AT_ONCE) {
        List<String> some =
            subjects.subList(from, Math.min(from + SUBJECTS_AT_ONCE, subjects.size()));
        List<Boolean> hadKeys = Answers.get(Stages.results(some, subject -> log.erase(subject)));
        for (int i = 0; i < some.size(); i++) {
          (hadKeys.get(i) ? result.erased() : result.unknown()).add(some.get(i));
        }
      }
    }
    print(
        result,
        out -> {
          result.erased().forEach(subject -> out.println("erased: " + Printable.of(subject)));
          result
              .unknown()
              .forEach(
                  subject -> out.println("nothing was encrypted for: " + Printable.of(subject)));
        });
    return result.unknown().isEmpty() ? ExitCode.FINE : ExitCode.NEGATIVE;
  }
}
