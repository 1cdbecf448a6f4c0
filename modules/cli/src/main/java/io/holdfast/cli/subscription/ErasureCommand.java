// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.node.ErasureReport;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Shows whether read models have forgotten a person. {@code holdfast erase} destroys the key of a
 * <em>subject</em>, and gives the erasure a number in the {@link ErasureLog}. If that is 7, each
 * instance of a subscription must report that its {@code onErased} has handled 7 or a later one.
 */
@Command(
    name = "erasure",
    description =
        "Shows which subscriptions have run their onErased for an erased subject. Exits with 1"
            + " until each has finished, or has declared that it keeps no personal data.")
final class ErasureCommand extends KeyspaceCommand {
  /**
   * The result for one subscription.
   *
   * @param waiting the instances that have not run the callback yet
   */
  record Report(
      String subscription,
      boolean hasCallback,
      boolean keepsNoPersonalData,
      boolean paused,
      List<Integer> waiting) {
    String text() {
      if (keepsNoPersonalData) {
        return "keeps no personal data";
      } else if (waiting.isEmpty()) {
        return "finished";
      } else if (!hasCallback) {
        return "may still have the data; start it with this version of Holdfast, or delete it and its data";
      }
      return "waits for instances "
          + waiting
          + (paused ? ", which are paused" : "; 'subscriptions list' shows their errors");
    }
  }

  @Parameters(paramLabel = "SUBJECT", description = "The id of the subject.")
  private String subject = "";

  @Override
  protected int run(KeyspaceReader keyspace) {
    List<Report> reports = new ArrayList<>();
    try (LocalNode node = LocalNode.startToRead(keyspace)) {
      ErasureLog log = new ErasureLog(node.subjectKeys());
      Optional<Entry> erasure = Answers.get(log.find(subject));
      if (erasure.isEmpty()) {
        return absent(
            "Subscriptions know of no erasure of subject '%s'. Check the id, and run 'holdfast erase', even if its key is already destroyed."
                .formatted(Printable.of(subject)));
      }
      SubscriptionStore store = node.subscriptions();
      for (String name : new Reads(keyspace).get(KeyspaceReader::readSubscriptions).keySet()) {
        Answers.get(store.find(name))
            .filter(ErasureCommand::isKept)
            .ifPresent(found -> reports.add(report(store, name, found, log, erasure.get())));
      }
    }
    print(
        reports,
        out -> {
          Table table = Table.of("SUBSCRIPTION", "ERASURE");
          reports.forEach(report -> table.row(report.subscription(), report.text()));
          table.print(out);
        });
    return reports.stream().allMatch(report -> report.waiting().isEmpty())
        ? ExitCode.FINE
        : ExitCode.NEGATIVE;
  }

  /** False for a name that is renamed or being deleted, because its instances never run again. */
  private static boolean isKept(Subscription subscription) {
    Retirement.Stage stage =
        Retirement.in(subscription.build()).map(Retirement::stage).orElse(null);
    return stage != Retirement.Stage.RENAMED && stage != Retirement.Stage.DELETING;
  }

  private static boolean keepsNoPersonalData(String name, Subscription found) {
    Subscription row =
        Retirement.in(found.build())
            .map(renaming -> found.withBuild(renaming.build()))
            .orElse(found);
    // An earlier release stores no declaration, but only a process manager has both of these.
    return Build.Stored.in(row)
        .filter(
            it -> it.keepsNoPersonalData() || (name.endsWith(".process") && it.refusesSkipping()))
        .isPresent();
  }

  private static Report report(
      SubscriptionStore store, String name, Subscription found, ErasureLog log, Entry erasure) {
    boolean hasCallback = false;
    List<Integer> waiting = new ArrayList<>();
    for (int instance = 0; instance < found.instances(); instance++) {
      // Erasures are numbered. An instance with a callback reports the last one it has handled.
      Optional<Cursor> handled =
          Answers.get(new ErasureReport(store, name, instance).read(found.generation()));
      hasCallback |= handled.isPresent();
      // After a restore, the reported number may belong to another erasure. It then counts as none.
      long handledTo = Answers.get(log.verified(handled.orElse(Cursor.NONE))).number();
      if (handledTo < erasure.cursor().number()) {
        waiting.add(instance);
      }
    }
    boolean keepsNone = keepsNoPersonalData(name, found);
    return new Report(
        name, hasCallback, keepsNone, found.paused(), keepsNone ? List.of() : waiting);
  }
}
