// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.GroupCommit;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.reserved.ReservedSubjects;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * Numbers the erasures, so that subscriptions can follow them. An entry is written after its key is
 * destroyed, so each later read of that key finds the erasure. Thread-safe.
 *
 * <p>The log is stored in the table of keys. Its rows look like erased subjects, so that earlier
 * releases skip them. A row's value stands in place of the encrypted key. If {@code anna} is the
 * seventh erasure, it has these rows, each with a {@linkplain ReservedSubjects prefix}:
 *
 * <ul>
 *   <li>{@code 7 = anna}, the entry. The first conditional write wins a number;
 *   <li>{@code of:anna = 7}, with which a retry finds the entry. It counts only if that entry names
 *       the subject, so a plain write is enough;
 *   <li>{@code last = 7}, up to which readers follow the log. It never decreases.
 * </ul>
 *
 * <p>Concurrent erasures share a round, which writes its entries side by side. If it fails, 7 may
 * exist without 6. A reader that passed 6 would miss the subject that takes this number later. So
 * <b>a number is stored in another row only when all entries up to it exist.</b> That includes
 * {@code of:anna}, because a retry raises {@code last} to it.
 */
public final class ErasureLog {
  /**
   * A reader's place: the last entry that it has handled.
   *
   * @param millis tells the entry from another one that gets its number after a restore
   */
  public record Cursor(long number, long millis) {
    public static final Cursor NONE = new Cursor(0, 0);

    public static Cursor parse(String text) {
      String[] parts = text.split(":", 2);
      return new Cursor(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    public String text() {
      return number + ":" + millis;
    }
  }

  public record Entry(Cursor cursor, String subject) {}

  private final SubjectKeyStore rows;

  /** Runs one round at a time, because several would compete for the next numbers. */
  private final GroupCommit<String> appends =
      new GroupCommit<>(/* maxOverlapping= */ 1, /* maxEntries= */ 500, this::append);

  public ErasureLog(SubjectKeyStore rows) {
    this.rows = rows;
  }

  /** Destroys a key, and logs that. Returns whether there was a key. May be retried. */
  public CompletionStage<Boolean> erase(String subject) {
    return erase(subject, () -> {});
  }

  /** The same, with an action that runs once the key is destroyed, even if logging then fails. */
  public CompletionStage<Boolean> erase(String subject, Runnable onDestroyed) {
    return rows.asOneChange(() ->
        rows.erase(subject)
            .thenCompose(hadKey -> {
              onDestroyed.run();
              return add(subject).thenApply(logged -> hadKey);
            }));
  }

  /** Logs a subject whose key is destroyed, unless it has an entry. */
  private CompletionStage<Void> add(String subject) {
    return StorageException.ofUnknownEffect(
        find(subject)
            .thenCompose(found ->
                found.isPresent()
                    ? raiseLast(found.get().cursor().number())
                    : appends.join(subject)));
  }

  private CompletionStage<Void> append(List<String> subjects) {
    List<String> distinct = subjects.stream().distinct().toList();
    Map<String, Long> numbers = new HashMap<>();
    return insert(distinct, /* filledTo= */ 0, numbers)
        .thenCompose(
            filledTo -> Stages.all(List.of(raiseLast(filledTo), storeNumbers(distinct, numbers))));
  }

  /**
   * Gives each subject an entry. Those that lose their numbers to another writer try the next ones.
   * Returns a number up to which all entries exist.
   *
   * @param numbers gets the entries that have won, by subject
   */
  private CompletionStage<Long> insert(
      List<String> subjects, long filledTo, Map<String, Long> numbers) {
    List<String> left = subjects.stream().filter(subject -> !numbers.containsKey(subject)).toList();
    if (left.isEmpty()) {
      return completedFuture(filledTo);
    }
    // If the store throws, the stage fails.
    return completedFuture(ReservedSubjects.LAST_ERASURE)
        .thenCompose(this::readNumber)
        .thenCompose(last -> fill(Math.max(last, filledTo) + 1, left, numbers))
        .thenCompose(end -> insert(left, end, numbers));
  }

  /**
   * Offers consecutive numbers to the subjects, records the winners, and returns the last number.
   */
  private CompletionStage<Long> fill(long first, List<String> subjects, Map<String, Long> numbers) {
    return Stages.results(
            subjects.size(),
            i -> rows.create(row(ReservedSubjects.erasure(first + i), subjects.get(i))))
        .thenApply(winners -> {
          for (int i = 0; i < winners.size(); i++) {
            numbers.put(winners.get(i).encrypted().utf8String(), first + i);
          }
          return first + winners.size() - 1;
        });
  }

  private CompletionStage<Void> storeNumbers(List<String> subjects, Map<String, Long> numbers) {
    return Stages.all(
        subjects,
        subject ->
            rows.overwrite(
                row(
                    ReservedSubjects.erasureOf(subject),
                    requireNonNull(numbers.get(subject)).toString())));
  }

  private CompletionStage<Void> raiseLast(long number) {
    StoredKey wanted = row(ReservedSubjects.LAST_ERASURE, Long.toString(number));
    return rows.read(ReservedSubjects.LAST_ERASURE)
        .thenCompose(
            found -> found.isPresent() ? completedFuture(found.get()) : rows.create(wanted))
        .thenCompose(found ->
            numberIn(found) >= number
                ? completedFuture(true)
                : rows.replace(found, wanted.encrypted()))
        .thenCompose(isStored -> isStored ? completedFuture(null) : raiseLast(number));
  }

  private static StoredKey row(String name, String value) {
    Instant erasedAt = Instant.now();
    return new StoredKey(name, ByteString.fromString(value), /* createdAt= */ null, erasedAt);
  }

  /** 0 if the value is empty: the tool of an earlier release copies these rows without it. */
  private static long numberIn(StoredKey row) {
    return row.encrypted().isEmpty() ? 0 : Long.parseLong(row.encrypted().utf8String());
  }

  private CompletionStage<Long> readNumber(String name) {
    return rows.read(name).thenApply(found -> found.map(ErasureLog::numberIn).orElse(0L));
  }

  private CompletionStage<Optional<Entry>> readEntry(long number) {
    return number == 0
        ? completedFuture(Optional.empty())
        : rows.read(ReservedSubjects.erasure(number))
            .thenApply(found ->
                found.filter(row -> row.encrypted().nonEmpty()).map(row -> entry(number, row)));
  }

  private static Entry entry(long number, StoredKey row) {
    long millis = requireNonNull(row.erasedAt()).toEpochMilli();
    return new Entry(new Cursor(number, millis), row.encrypted().utf8String());
  }

  /** A number that includes all completed erasures; 0 if there is none. */
  public CompletionStage<Long> last() {
    return readNumber(ReservedSubjects.LAST_ERASURE);
  }

  /** The first entry after a number, up to another one. A restore may have left gaps. */
  public CompletionStage<Optional<Entry>> next(long after, long upTo) {
    return after >= upTo
        ? completedFuture(Optional.empty())
        : readEntry(after + 1)
            .thenCompose(
                found -> found.isPresent() ? completedFuture(found) : next(after + 1, upTo));
  }

  /** All entries after a number, up to another one. They are read at once, so ask for few. */
  public CompletionStage<List<Entry>> entries(long after, long upTo) {
    return Stages.results(Math.toIntExact(Math.max(0, upTo - after)), i -> readEntry(after + 1 + i))
        .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
  }

  /** The cursor of a reader that has handled all completed erasures. */
  public CompletionStage<Cursor> end() {
    return last()
        .thenCompose(this::readEntry)
        .thenApply(found -> found.map(Entry::cursor).orElse(Cursor.NONE));
  }

  public CompletionStage<Optional<Entry>> find(String subject) {
    return readNumber(ReservedSubjects.erasureOf(subject))
        .thenCompose(this::readEntry)
        .thenApply(found -> found.filter(entry -> entry.subject().equals(subject)));
  }

  /**
   * The cursor; or {@link Cursor#NONE} if it is of another log, or a restore has lost its entry.
   */
  public CompletionStage<Cursor> verified(Cursor cursor) {
    return readEntry(cursor.number())
        .thenApply(found -> found.map(Entry::cursor).filter(cursor::equals).orElse(Cursor.NONE));
  }

  /** The cursor that all these readers have reached. Only verified cursors can be compared. */
  public CompletionStage<Cursor> earliest(List<Cursor> cursors) {
    return Stages.results(cursors.stream().distinct().toList(), this::verified)
        .thenApply(
            all -> all.stream().min(Comparator.comparingLong(Cursor::number)).orElse(Cursor.NONE));
  }

  /** Whether the key is destroyed, by a read that begins now. */
  public CompletionStage<Boolean> isErased(String subject) {
    return rows.read(subject).thenApply(found -> found.filter(StoredKey::isErased).isPresent());
  }
}
