// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.reserved.SettingsKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The evidence that nodes have stored in {@code settings}, so that all reach the same verdict. The
 * entries {@code GONE_BACK} have a row of their own, which earlier releases obey, too. So do the
 * entries {@code WIDESPREAD}, which they could not parse. The store's id is in the names of all
 * rows, so a return to service ends them. Thread-safe.
 */
public record DamageRecord(SettingsTable table, String storeId) {
  public enum Kind {
    /** A write that was lost together with all later ones. */
    GONE_BACK,
    /** A {@link #LOST} write that was one of many in a sample, so that others are likely. */
    WIDESPREAD,
    /** A write that its stream has lost, while later writes are present. */
    LOST,
    /** An operator has given up the stream's lost writes from before this epoch. */
    ACCEPTED,
    TRUNCATED,
    DROPPED
  }

  /**
   * A line of a row.
   *
   * @param subject a stream's id, or a table
   * @param finding is for people, and has no semicolon
   */
  public record Entry(Kind kind, long epoch, long sequenceNr, String finding, String subject) {
    public static Entry ofTable(Kind kind, String table, String finding) {
      return new Entry(kind, /* epoch= */ 0, /* sequenceNr= */ 0, finding, table);
    }

    public boolean isLoss() {
      return kind == Kind.GONE_BACK || kind == Kind.WIDESPREAD || kind == Kind.LOST;
    }

    public Written written() {
      return new Written(subject, epoch, sequenceNr, /* transaction= */ null);
    }

    private static Entry parse(String line, Row row) {
      String[] parts = (row == Row.GONE_BACK ? "gone_back;" + line : line).split(";", 5);
      return new Entry(
          Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)),
          Long.parseLong(parts[1]),
          Long.parseLong(parts[2]),
          parts[3],
          URLDecoder.decode(parts[4], UTF_8));
    }

    private String line() {
      return (kind == Kind.GONE_BACK ? "" : kind.name().toLowerCase(Locale.ROOT) + ";")
          + "%s;%s;%s;%s".formatted(epoch, sequenceNr, finding, URLEncoder.encode(subject, UTF_8));
    }
  }

  private enum Row {
    GONE_BACK(SettingsKeys.LOST_WRITES),
    WIDESPREAD(SettingsKeys.WIDESPREAD_LOSS),
    OTHERS(SettingsKeys.DAMAGE);

    private final String prefix;

    Row(String prefix) {
      this.prefix = prefix;
    }

    static Row of(Entry entry) {
      return switch (entry.kind) {
        case GONE_BACK -> GONE_BACK;
        case WIDESPREAD -> WIDESPREAD;
        case LOST, ACCEPTED, TRUNCATED, DROPPED -> OTHERS;
      };
    }
  }

  /** Whether these rows of {@code settings} record damage that has not ended. */
  static boolean isIn(Map<String, String> stored) {
    String id = stored.get(Schema.STORE_ID);
    return stored.containsKey(SettingsKeys.LOST_WRITES + id)
        || parse(Optional.ofNullable(stored.get(SettingsKeys.DAMAGE + id)), Row.OTHERS)
            .anyMatch(one -> one.kind != Kind.ACCEPTED);
  }

  /** Each widespread loss is also recorded as lost, so an intact store needs no third request. */
  public CompletionStage<List<Entry>> read() {
    return read(Row.OTHERS)
        .thenCompose(others ->
            others.stream().anyMatch(Entry::isLoss)
                ? read(Row.WIDESPREAD).thenApply(widespread -> join(widespread, others))
                : completedFuture(others))
        .thenCombine(read(Row.GONE_BACK), (others, goneBack) -> join(goneBack, others));
  }

  private static List<Entry> join(List<Entry> some, List<Entry> others) {
    return Stream.concat(some.stream(), others.stream()).toList();
  }

  private CompletionStage<List<Entry>> read(Row row) {
    return table.read(row.prefix + storeId).thenApply(value -> parse(value, row).toList());
  }

  public CompletionStage<Void> add(Collection<Entry> found) {
    return change(entries -> Stream.concat(entries, found.stream()).distinct());
  }

  public CompletionStage<Void> remove(Predicate<Entry> ended) {
    return change(entries -> entries.filter(ended.negate()));
  }

  /** Ends the refusal of a stream that now has this epoch. Its nodes may still know the writes. */
  public CompletionStage<Void> accept(String stream, long epoch) {
    Entry accepted = new Entry(Kind.ACCEPTED, epoch, /* sequenceNr= */ 0, "was accepted", stream);
    Predicate<Entry> isReplaced =
        one ->
            one.subject.equals(stream)
                && EnumSet.of(Kind.WIDESPREAD, Kind.LOST, Kind.ACCEPTED).contains(one.kind);
    return change(all -> Stream.concat(all.filter(isReplaced.negate()), Stream.of(accepted)));
  }

  private CompletionStage<Void> change(UnaryOperator<Stream<Entry>> edit) {
    return Stages.oneByOne(List.of(Row.values()), row -> change(row, edit));
  }

  private CompletionStage<Void> change(Row row, UnaryOperator<Stream<Entry>> edit) {
    String name = row.prefix + storeId;
    return table
        .read(name)
        .thenCompose(before -> {
          String lines =
              edit.apply(parse(before, row))
                  .filter(one -> Row.of(one) == row)
                  .map(Entry::line)
                  .collect(joining("\n"));
          return lines.equals(before.orElse(""))
              ? completedFuture(true)
              : table.replace(name, before.orElse(null), lines.isEmpty() ? null : lines);
        })
        .thenCompose(isDone -> isDone ? completedFuture(null) : change(row, edit));
  }

  private static Stream<Entry> parse(Optional<String> value, Row row) {
    return value.stream().flatMap(String::lines).map(line -> Entry.parse(line, row));
  }
}
