// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryProgress;
import io.holdfast.workflows.expiry.StreamExpiry;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "expire",
    description =
        "Permanently deletes the events beyond maxAge and maxCount in all streams, and on request the idle streams of one entity type. Spares each stream in which a subscription has an unhandled or a parked event. Lists the others first, and skips each that changes afterwards.")
final class ExpireCommand extends KeyspaceCommand {
  @Option(
      names = "--entity-type",
      paramLabel = "TYPE",
      description = "Also deletes the idle streams whose ids begin with TYPE|. Needs --idle-for.")
  private @Nullable String entityType;

  @Option(
      names = "--idle-for",
      paramLabel = "TIME",
      converter = IdleTime.class,
      description = "The least age of an idle stream's events, such as 90d, 12h or 30s.")
  private @Nullable Duration idleFor;

  @Option(names = "--dry-run", description = "Only lists what it would delete, and writes nothing.")
  private boolean dryRun;

  @Option(
      names = "--max-streams-per-second",
      paramLabel = "N",
      defaultValue = "100",
      converter = AtLeastOne.class,
      description = "Limits both the checks and the deletions (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100000",
      converter = AtLeastOne.class,
      description = "The most streams that one run changes (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(
      names = "--after",
      paramLabel = "ID",
      description = "Resumes after the id that an earlier run has printed.")
  private @Nullable String after;

  @Mixin private Confirmation confirmation = new Confirmation();

  /** Has no unit m: somebody who means months must not get minutes. */
  static final class IdleTime implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      if (!text.matches("[0-9]{1,6}[shd]")) {
        throw new TypeConversionException(
            "'%s' is not a number of days, hours or seconds, such as 90d, 12h or 30s"
                .formatted(text));
      }
      return Duration.parse((text.endsWith("d") ? "P" : "PT") + text);
    }
  }

  private record Result(
      boolean dryRun,
      long checked,
      long expiredStreams,
      long idleStreams,
      long events,
      long skipped,
      long failed,
      long spared,
      Map<String, Long> neededStreams,
      @Nullable String continueAfter) {
    void print(PrintWriter out) {
      out.printf(
          "%s %s, from %s and %s beyond a limit. Checked %s; %s changed meanwhile, and %s could not be read.%n",
          dryRun ? "Would delete" : "Deleted",
          Plural.of(events, "event"),
          Plural.of(idleStreams, "idle stream"),
          Plural.of(expiredStreams, "stream"),
          Plural.of(checked, "stream"),
          skipped,
          failed);
      if (spared > 0) {
        out.printf(
            "%s %s for subscriptions.%n",
            dryRun ? "Would spare" : "Spared", Plural.of(spared, "stream"));
      }
      if (continueAfter != null) {
        out.printf(
            "Stopped at --limit. Continue with --after '%s'.%n", Printable.of(continueAfter));
      }
    }
  }

  @Override
  protected int run(KeyspaceReader keyspace) {
    if ((entityType == null) != (idleFor == null)) {
      throw new IllegalArgumentException("Give both --entity-type and --idle-for, or neither.");
    }
    IdleShare share =
        entityType == null || idleFor == null
            ? null
            : new IdleShare(entityType, Instant.now().minus(idleFor).truncatedTo(SECONDS));
    ExpiryPlan plan = new ExpiryPlan(share, limit, this::tell);
    plan.scan(keyspace, this::withOptions);
    announce(plan, share);
    List<Deletion> deletions = plan.deletions();
    ExpiryProgress made =
        dryRun || deletions.isEmpty() ? sumsOf(deletions) : delete(keyspace, deletions);
    Result result =
        new Result(
            dryRun,
            plan.sums().checked(),
            made.expiredStreams(),
            made.idleStreams(),
            made.events(),
            deletions.size() - made.expiredStreams() - made.idleStreams(),
            plan.sums().failed(),
            plan.spared().spared(),
            plan.spared().sparedFor(),
            plan.continueAfter());
    print(result, result::print);
    return result.failed() == 0 ? ExitCode.FINE : ExitCode.FAILED;
  }

  private void announce(ExpiryPlan plan, @Nullable IdleShare share) {
    for (Deletion one : plan.deletions()) {
      tell(
          "%s: versions %s to %s (%s)"
              .formatted(
                  one.streamId(),
                  one.fromVersion(),
                  one.toVersion(),
                  one.isIdle() ? "idle" : "expired"));
    }
    if (share != null) {
      tell(share.describe());
    }
    if (plan.sums().idleStreams() > 0) {
      tell("A half-imported stream looks idle, so finish any import or copy first.");
      tell(
          "If idle streams hold unique keys, these stay taken. Free them with UniqueKeys.release (docs/guide/unique-keys.md).");
    }
    plan.spared()
        .sparedFor()
        .forEach((name, streams) ->
            tell(
                "Subscription '%s' has unhandled or parked events in %s. To free them, let it catch up and replay or drop its parked events, or delete it."
                    .formatted(name, Plural.of(streams, "stream"))));
  }

  private static ExpiryProgress sumsOf(List<Deletion> deletions) {
    ExpiryProgress sums = ExpiryProgress.NONE;
    for (Deletion one : deletions) {
      sums = sums.plus(one);
    }
    return sums;
  }

  private StreamExpiry withOptions(StreamExpiry all) {
    StreamExpiry expiry = (after == null ? all : all.after(after)).maxStreamsPerSecond(rate);
    return entityType == null || idleFor == null
        ? expiry
        : expiry.deletingIdle(entityType, idleFor);
  }

  private ExpiryProgress delete(KeyspaceReader keyspace, List<Deletion> deletions) {
    tell(
        "%s of %s in keyspace '%s' will be deleted, with their snapshots. Later rebuilds will miss them."
            .formatted(
                Plural.of(sumsOf(deletions).events(), "event"),
                Plural.of(deletions.size(), "stream"),
                keyspace.keyspace()));
    confirmation.require("This cannot be undone.", this::tell);
    return new ExpiryDeletions(deletions, rate, this::tell).run(keyspace);
  }
}
