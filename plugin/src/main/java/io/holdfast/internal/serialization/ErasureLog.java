// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.GroupCommit;
import io.holdfast.internal.StorageException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import org.apache.pekko.util.ByteString;

/**
 * Numbers the erasures, so that subscriptions can follow them. An entry is written after its key is
 * destroyed, so each later read of that key finds the erasure. Thread-safe.
 *
 * <p>The log is stored in the table of keys. Its rows look like erased subjects, so that earlier
 * releases skip them. A row's value stands in place of the encrypted key. If {@code anna} is the
 * seventh erasure, these rows are written in order, each with the {@link #PREFIX}:
 *
 * <ol>
 *   <li>{@code 7 = anna}, the entry. If another subject has that number, the next one is tried;
 *   <li>{@code of:anna = 7}, with which a retry finds the entry;
 *   <li>{@code last = 7}, up to which readers follow the log. It never decreases.
 * </ol>
 */
public final class ErasureLog {
  /** Earlier releases reserved no prefix. The random part keeps it clear of their subjects. */
  public static final String PREFIX = "holdfast:erasure:1980842d41385a41:";

  private static final String LAST = PREFIX + "last";
  private static final String OF_SUBJECT = PREFIX + "of:";

  /**
   * A reader's place: the last entry that it has handled.
   *
   * @param millis tells the entry from another one that gets its number after a restore
   */
  public record Mark(long number, long millis) {
    public static final Mark NONE = new Mark(0, 0);

    public static Mark parse(String text) {
      String[] parts = text.split(":", 2);
      return new Mark(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    public String text() {
      return number + ":" + millis;
    }
  }

  public record Entry(Mark mark, String subject) {}

  private final SubjectKeyStore rows;

  /** Runs one append at a time, because several would compete for the next number. */
  private final GroupCommit<String> appends =
      new GroupCommit<>(/* maxOverlapping= */ 1, /* maxEntries= */ 100, this::append);

  public ErasureLog(SubjectKeyStore rows) {
    this.rows = rows;
  }

  /** Destroys a key, and logs that. Returns whether there was a key. May be retried. */
  public CompletionStage<Boolean> erase(String subject) {
    return rows.erase(subject).thenCompose(hadKey -> add(subject).thenApply(logged -> hadKey));
  }

  /** Logs a subject whose key is destroyed, unless it has an entry. */
  public CompletionStage<Void> add(String subject) {
    return StorageException.ofUnknownEffect(
        find(subject)
            .thenCompose(
                found ->
                    found.isPresent()
                        ? raiseLast(found.get().mark().number())
                        : appends.join(subject)));
  }

  private CompletionStage<Void> append(List<String> subjects) {
    // Inside thenCompose, an exception of the read fails the stage instead of being thrown.
    CompletionStage<Long> last = completedFuture(LAST).thenCompose(this::readNumber);
    for (String subject : subjects) {
      last = last.thenCompose(before -> insert(subject, before + 1));
    }
    return last.thenCompose(this::raiseLast);
  }

  /** Takes the first free number from this one on. {@code create} returns the row that won. */
  private CompletionStage<Long> insert(String subject, long number) {
    return rows.create(row(PREFIX + number, subject))
        .thenCompose(
            stored ->
                stored.encrypted().utf8String().equals(subject)
                    ? storeNumber(OF_SUBJECT + subject, number, found -> found == number)
                        .thenApply(indexed -> number)
                    : insert(subject, number + 1));
  }

  private CompletionStage<Void> raiseLast(long number) {
    return storeNumber(LAST, number, found -> found >= number);
  }

  /** Sets a row by compare-and-set, with retries, unless its present number may stay. */
  private CompletionStage<Void> storeNumber(String name, long number, LongPredicate mayStay) {
    StoredKey wanted = row(name, Long.toString(number));
    return rows.create(wanted)
        .thenCompose(
            found ->
                mayStay.test(numberIn(found))
                    ? completedFuture(true)
                    : rows.replace(found, wanted.encrypted()))
        .thenCompose(
            isStored -> isStored ? completedFuture(null) : storeNumber(name, number, mayStay));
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
        : rows.read(PREFIX + number)
            .thenApply(
                found ->
                    found.filter(row -> row.encrypted().nonEmpty()).map(row -> entry(number, row)));
  }

  private static Entry entry(long number, StoredKey row) {
    long millis = requireNonNull(row.erasedAt()).toEpochMilli();
    return new Entry(new Mark(number, millis), row.encrypted().utf8String());
  }

  /** A number that includes all completed erasures; 0 if there is none. */
  public CompletionStage<Long> last() {
    return readNumber(LAST);
  }

  /** The first entry after a number, up to another one. A restore may have left gaps. */
  public CompletionStage<Optional<Entry>> next(long after, long upTo) {
    return after >= upTo
        ? completedFuture(Optional.empty())
        : readEntry(after + 1)
            .thenCompose(
                found -> found.isPresent() ? completedFuture(found) : next(after + 1, upTo));
  }

  public CompletionStage<Optional<Entry>> find(String subject) {
    return readNumber(OF_SUBJECT + subject)
        .thenCompose(this::readEntry)
        .thenApply(found -> found.filter(entry -> entry.subject().equals(subject)));
  }

  /** The mark; or {@link Mark#NONE} if it is of another log, or a restore has lost its entry. */
  public CompletionStage<Mark> verified(Mark mark) {
    return readEntry(mark.number())
        .thenApply(found -> found.map(Entry::mark).filter(mark::equals).orElse(Mark.NONE));
  }

  /** Whether the key is destroyed, by a read that begins now. */
  public CompletionStage<Boolean> isErased(String subject) {
    return rows.read(subject).thenApply(found -> found.filter(StoredKey::isErased).isPresent());
  }
}
