// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;

import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.reserved.SettingsKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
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
 * entries {@code GONE_BACK} have a row of their own, which earlier releases obey, too. The store's
 * id is in the names of both rows, so a return to service ends them. Thread-safe.
 */
public record DamageRecord(SettingsTable table, String storeId) {
  public enum Kind {
    /** A write that was lost together with all later ones. */
    GONE_BACK,
    /** A write that only its stream has lost. */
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
      return kind == Kind.GONE_BACK || kind == Kind.LOST;
    }

    public Written written() {
      return new Written(subject, epoch, sequenceNr);
    }

    private static Entry parse(String line, boolean isGoneBack) {
      String[] parts = (isGoneBack ? "gone_back;" + line : line).split(";", 5);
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

  /** Whether these rows of {@code settings} record damage that has not ended. */
  static boolean isIn(Map<String, String> stored) {
    String id = stored.get(Schema.STORE_ID);
    return stored.containsKey(SettingsKeys.LOST_WRITES + id)
        || parse(Optional.ofNullable(stored.get(SettingsKeys.DAMAGE + id)), /* isGoneBack= */ false)
            .anyMatch(one -> one.kind != Kind.ACCEPTED);
  }

  public CompletionStage<List<Entry>> read() {
    return read(/* isGoneBack= */ true)
        .thenCombine(
            read(/* isGoneBack= */ false), (some, others) -> Stream.concat(some, others).toList());
  }

  private CompletionStage<Stream<Entry>> read(boolean isGoneBack) {
    return table.read(name(isGoneBack)).thenApply(value -> parse(value, isGoneBack));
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
        one -> one.subject.equals(stream) && (one.kind == Kind.LOST || one.kind == Kind.ACCEPTED);
    return change(all -> Stream.concat(all.filter(isReplaced.negate()), Stream.of(accepted)));
  }

  private CompletionStage<Void> change(UnaryOperator<Stream<Entry>> edit) {
    return change(/* isGoneBack= */ true, edit)
        .thenCompose(done -> change(/* isGoneBack= */ false, edit));
  }

  private CompletionStage<Void> change(boolean isGoneBack, UnaryOperator<Stream<Entry>> edit) {
    return table
        .read(name(isGoneBack))
        .thenCompose(
            before -> {
              String lines =
                  edit.apply(parse(before, isGoneBack))
                      .filter(one -> (one.kind == Kind.GONE_BACK) == isGoneBack)
                      .map(Entry::line)
                      .collect(joining("\n"));
              return lines.equals(before.orElse(""))
                  ? completedFuture(true)
                  : table.replace(
                      name(isGoneBack), before.orElse(null), lines.isEmpty() ? null : lines);
            })
        .thenCompose(isDone -> isDone ? completedFuture(null) : change(isGoneBack, edit));
  }

  private String name(boolean isGoneBack) {
    return (isGoneBack ? SettingsKeys.LOST_WRITES : SettingsKeys.DAMAGE) + storeId;
  }

  private static Stream<Entry> parse(Optional<String> value, boolean isGoneBack) {
    return value.stream().flatMap(String::lines).map(line -> Entry.parse(line, isGoneBack));
  }
}
