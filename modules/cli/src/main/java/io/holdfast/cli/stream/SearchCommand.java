// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.TimeArgument;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.eventstore.DecodedSearch;
import io.holdfast.internal.feed.search.RowSearch;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The search of {@code EventSearch}, on stored rows. */
@Command(
    name = "search",
    description =
        "Prints the events of all streams between two times as CloudEvents, one JSON"
            + " object per line.")
public final class SearchCommand extends KeyspaceCommand {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

  @Option(
      names = "--from",
      required = true,
      paramLabel = "TIME",
      converter = TimeArgument.class,
      description = "The earliest time, " + TimeArgument.FORMS + ".")
  private Instant from = Instant.EPOCH;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      converter = TimeArgument.class,
      description = "Only events before this time (default: now).")
  private @Nullable Instant to;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description = "Only this stored type. Repeat the option to match any of several.")
  private List<String> types = new ArrayList<>();

  @Option(
      names = "--tag",
      paramLabel = "TAG",
      description = "Only events with this tag. Repeat the option to match any of several.")
  private List<String> tags = new ArrayList<>();

  @Option(
      names = "--correlation-id",
      paramLabel = "ID",
      description = "Only events with this correlation id.")
  private @Nullable String correlationId;

  @Option(
      names = "--all-streams",
      description =
          "Reads all streams. Use it for events that were stored with times in the future, if their log does not record that; see docs/operations/upgrading.md.")
  private boolean scans;

  @Option(names = "--continue", paramLabel = "CURSOR", description = "Resumes a failed search.")
  private @Nullable String cursor;

  private long found;
  private long examined;

  @Override
  protected int run(KeyspaceReader keyspace) {
    FeedFilter ofTypes =
        types.isEmpty()
            ? FeedFilter.all()
            : FeedFilter.all().eventType(types.toArray(String[]::new));
    FeedFilter filter = tags.isEmpty() ? ofTypes : ofTypes.tag(tags.toArray(String[]::new));
    SearchQuery query =
        new SearchQuery(
            from,
            to == null ? Instant.now().truncatedTo(ChronoUnit.MILLIS) : to,
            filter,
            scans,
            cursor);
    try (LocalNode node = LocalNode.startReadOnly(keyspace)) {
      SearchPage<EventRow> page = printPage(node, query);
      page.scanReason()
          .ifPresent(reason ->
              tell(
                  "Reading all streams, because %s. Events come stream by stream."
                      .formatted(reason)));
      long toldNanos = System.nanoTime() - PROGRESS_INTERVAL.toNanos();
      while (page.continueFrom().isPresent()) {
        if (System.nanoTime() - toldNanos >= PROGRESS_INTERVAL.toNanos()) {
          toldNanos = System.nanoTime();
          tell(progress(page));
        }
        page = printNext(node, query, page);
      }
    }
    tell("Searched from %s to %s: %s.".formatted(from, query.to(), counts()));
    List<String> losses = new Reads(keyspace).recordedLosses();
    return losses.isEmpty()
        ? ExitCode.FINE
        : absent("The result may lack events: %s.".formatted(losses.getFirst()));
  }

  private SearchPage<EventRow> printNext(
      LocalNode node, SearchQuery query, SearchPage<EventRow> previous) {
    String next = previous.continueFrom().orElseThrow();
    try {
      return printPage(node, query.continueFrom(next));
    } catch (StorageException e) {
      tell(
          "The search is incomplete. %s Go on with --from %s --to %s --continue %s"
              .formatted(progress(previous), from, query.to(), next));
      throw e;
    }
  }

  private SearchPage<EventRow> printPage(LocalNode node, SearchQuery query) {
    SearchPage<EventRow> page =
        node.reads().get(keyspace -> new RowSearch(node.system(), node.storage()).read(query));
    node.reads().count(page.examined());
    examined += page.examined();
    EventLines lines = new EventLines();
    for (EventRow row : page.found()) {
      if (correlationId == null
          || (row.content() instanceof EventRow.StreamEvent event
              && DecodedSearch.mayHave(event.data(), correlationId))) {
        printLine(lines.write(row));
        found++;
      }
    }
    return page;
  }

  private String progress(SearchPage<EventRow> page) {
    String reach =
        page.scanReason().isPresent() ? " of the streams" : ", up to " + page.searchedTo();
    return "Searched %s%%%s: %s.".formatted((int) (100 * page.progress()), reach, counts());
  }

  private String counts() {
    return String.format(Locale.ROOT, "%,d found, %,d read", found, examined);
  }
}
