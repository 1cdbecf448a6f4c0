// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Groups the results of scans by persistence id, with little memory. The partitions of an id are
 * spread over the ring, so a scan finds them at different times. Thread-safe.
 *
 * <p>Each result is a {@link Fact} with up to three numbers. The id's hash chooses a bucket, which
 * is a buffer that overflows into a temporary file. A large bucket is read several times, each time
 * for another share of its ids.
 */
final class IdListing implements AutoCloseable {
  enum Fact {
    /** A partition of the source's events, with its number and its {@link RowSum}. */
    PARTITION,
    /** A row of the source's metadata, with its {@code deleted_to}. */
    DELETION,
    /** A snapshot of the source, with its sequence number and timestamp. */
    SNAPSHOT,
    /** A stream of the target that an import of this source owns, with its {@link Copy#owner}. */
    IMPORTED,
    /** A fingerprint of an earlier run, with its {@link RowSum} and its state. */
    FINGERPRINT,
    /** A snapshot of the target, with its sequence number and timestamp. */
    TARGET_SNAPSHOT,
    /** A partition of the target's events, with its highest sequence number. */
    TARGET_PARTITION
  }

  private static final List<Fact> FACTS = List.of(Fact.values());
  private static final int BUCKETS = 1024;
  private static final int BUFFER_BYTES = 4 << 10;
  private static final int SHARE_BYTES = 512 << 10;

  /** The fact and its three numbers. */
  private static final int NUMBER_BYTES = Integer.BYTES + 3 * Long.BYTES;

  private final Path directory;

  /** One for each bucket. While facts are added, its monitor guards it and the bucket's file. */
  private final List<ByteArrayOutputStream> buffers =
      Stream.generate(ByteArrayOutputStream::new).limit(BUCKETS).toList();

  IdListing() {
    try {
      directory = Files.createTempDirectory("holdfast-import");
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void add(String id, Fact fact, long first, long second) {
    add(id, fact, first, second, 0);
  }

  void add(String id, Fact fact, long first, long second, long third) {
    int bucket = Math.floorMod(id.hashCode(), BUCKETS);
    byte[] text = id.getBytes(UTF_8);
    ByteBuffer entry = ByteBuffer.allocate(Integer.BYTES + text.length + NUMBER_BYTES);
    entry.putInt(text.length).put(text).putInt(FACTS.indexOf(fact));
    entry.putLong(first).putLong(second).putLong(third);
    ByteArrayOutputStream buffer = buffers.get(bucket);
    synchronized (buffer) {
      buffer.writeBytes(entry.array());
      if (buffer.size() >= BUFFER_BYTES) {
        try {
          Files.write(
              file(bucket),
              buffer.toByteArray(),
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND);
        } catch (IOException e) {
          throw failure(e);
        }
        buffer.reset();
      }
    }
  }

  /** The buckets that have ids. */
  int[] buckets() {
    return IntStream.range(0, BUCKETS)
        .filter(bucket -> buffers.get(bucket).size() > 0 || Files.exists(file(bucket)))
        .toArray();
  }

  /** Passes the ids of a bucket on, a share at a time. Call it when all facts are added. */
  void read(int bucket, Consumer<List<ListedId>> action) {
    try {
      long fileBytes = Files.exists(file(bucket)) ? Files.size(file(bucket)) : 0;
      long shares = 1 + fileBytes / SHARE_BYTES;
      for (long share = 0; share < shares; share++) {
        long wanted = share;
        Predicate<String> isWanted = id -> Math.floorMod(id.hashCode() / BUCKETS, shares) == wanted;
        Map<String, ListedId> ids = new HashMap<>();
        if (fileBytes > 0) {
          InputStream stored = new BufferedInputStream(Files.newInputStream(file(bucket)));
          parse(stored, fileBytes, isWanted, ids);
        }
        byte[] buffered = buffers.get(bucket).toByteArray();
        parse(new ByteArrayInputStream(buffered), buffered.length, isWanted, ids);
        action.accept(List.copyOf(ids.values()));
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static void parse(
      InputStream from, long bytes, Predicate<String> isWanted, Map<String, ListedId> ids)
      throws IOException {
    try (DataInputStream entries = new DataInputStream(from)) {
      for (long left = bytes; left > 0; ) {
        int length = entries.readInt();
        byte[] entry = new byte[length + NUMBER_BYTES];
        entries.readFully(entry);
        left -= Integer.BYTES + entry.length;
        String id = new String(entry, 0, length, UTF_8);
        if (isWanted.test(id)) {
          ByteBuffer numbers = ByteBuffer.wrap(entry, length, NUMBER_BYTES);
          ids.computeIfAbsent(id, ListedId::new)
              .add(
                  FACTS.get(numbers.getInt()),
                  numbers.getLong(),
                  numbers.getLong(),
                  numbers.getLong());
        }
      }
    }
  }

  private Path file(int bucket) {
    return directory.resolve(Integer.toString(bucket));
  }

  private static UncheckedIOException failure(IOException e) {
    return new UncheckedIOException(
        "The list of ids cannot be kept in %s (%s). Name another folder with java -Djava.io.tmpdir=."
            .formatted(System.getProperty("java.io.tmpdir"), e),
        e);
  }

  @Override
  public void close() {
    try {
      for (int bucket = 0; bucket < BUCKETS; bucket++) {
        Files.deleteIfExists(file(bucket));
      }
      Files.delete(directory);
    } catch (IOException e) {
      throw failure(e);
    }
  }
}
