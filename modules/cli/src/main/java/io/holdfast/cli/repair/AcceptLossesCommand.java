// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.cli.verify.Report;
import io.holdfast.cli.verify.VerifyOptions;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Ends the refusal of all streams that lack a write, including those that no node has noticed. */
@Command(
    name = "accept-losses",
    description =
        "Does what `stream accept-loss` does, for each refused stream. If the nodes refuse all"
            + " streams, it first verifies the store to find every loss.")
public final class AcceptLossesCommand extends LossCommand {
  private static final Set<FindingKind> LOSSES =
      Set.of(FindingKind.MISSING_EVENTS, FindingKind.PARTIAL_BATCH, FindingKind.UNKNOWN_STREAM);

  @Override
  protected int run(KeyspaceReader keyspace) {
    List<Entry> losses = readLosses(keyspace);
    if (losses.isEmpty()) {
      return absent("No node has recorded a loss.");
    }
    List<String> recorded = losses.stream().map(Entry::subject).toList();
    // The recorded streams come last, because the nodes serve all others once these are accepted.
    Set<String> streams = areWidespread(losses) ? findLosses(keyspace) : new LinkedHashSet<>();
    recorded.forEach(streams::remove);
    streams.addAll(recorded);
    String question =
        "Writes are missing in %s. Each goes on without the lost data, and without any remains of a lost batch."
            .formatted(Plural.of(streams.size(), "stream"));
    List<Accepted> results = accept(keyspace, streams, losses, question);
    print(results, out -> results.forEach(one -> one.print(out)));
    return exitCode();
  }

  /** The nodes refuse all streams, so no write is in flight. */
  private Set<String> findLosses(KeyspaceReader keyspace) {
    Report report = VerifyOptions.verifyStopped(keyspace, scan, this::tell);
    if (report.endedEarly()) {
      throw new IllegalArgumentException(
          "Nothing was changed, since the verification has stopped at its limit of %s. Restore a backup, or stop all nodes and run `holdfast return-to-service`."
              .formatted(Plural.of(report.findings().size(), "finding")));
    }
    Set<String> streams =
        report.findings().stream()
            .filter(finding -> LOSSES.contains(finding.kind()))
            .map(Finding::subject)
            .collect(Collectors.toCollection(LinkedHashSet::new));
    report.findings().stream()
        .filter(finding -> finding.kind().isDamage() && !streams.contains(finding.subject()))
        .forEach(finding ->
            tellOfDamage(
                "This damage stays, and `holdfast verify` names its remedy: %s: %s"
                    .formatted(finding.kind(), finding)));
    return streams;
  }
}
