// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.QueryItem;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Hashes of the types and tags of rows that this node has read with a query, so that later reads
 * can skip the rows that do not match. Thread-safe.
 *
 * <p>A settled row never changes, and its sequence number is not reused while a node runs. So the
 * index is never outdated, whoever owns the stream. It only rules rows out: the reader still tests
 * each candidate, and an unknown row is always one. Therefore any part can be dropped. A stream
 * loses its oldest rows first, because deletions begin there.
 */
final class TagIndex {
  private static final int BLOCK_ROWS = 1024;
  private static final Block UNKNOWN = new Block(new BitSet(), new long[0]);

  /**
   * The known rows among {@link #BLOCK_ROWS} consecutive ones. Immutable.
   *
   * @param names for each type and tag of each row, its hash plus the row's offset; sorted
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Block(BitSet known, long[] names) {
    Block with(List<EventRow> rows) {
      BitSet all = (BitSet) known.clone();
      LongStream.Builder more = LongStream.builder();
      for (EventRow row : rows) {
        int offset = (int) (row.sequenceNr() % BLOCK_ROWS);
        if (!known.get(offset)) {
          all.set(offset);
          more.add(hash(false, row.type()) + offset);
          row.tags().forEach(tag -> more.add(hash(true, tag) + offset));
        }
      }
      LongStream merged = LongStream.concat(Arrays.stream(names), more.build());
      return all.equals(known) ? this : new Block(all, merged.sorted().toArray());
    }

    /** The offsets of the rows that are unknown or may match. */
    BitSet candidates(List<QueryItem> query) {
      BitSet candidates = (BitSet) known.clone();
      candidates.flip(0, BLOCK_ROWS);
      for (QueryItem item : query) {
        BitSet rows = (BitSet) known.clone();
        item.tags().forEach(tag -> rows.and(withAny(true, Set.of(tag))));
        if (!item.types().isEmpty() && !rows.isEmpty()) {
          rows.and(withAny(false, item.types()));
        }
        candidates.or(rows);
      }
      return candidates;
    }

    private BitSet withAny(boolean areTags, Set<String> wanted) {
      BitSet rows = new BitSet();
      for (String name : wanted) {
        long hash = hash(areTags, name);
        int at = Arrays.binarySearch(names, hash);
        for (at = at < 0 ? ~at : at; at < names.length && (names[at] & -BLOCK_ROWS) == hash; at++) {
          rows.set((int) (names[at] - hash));
        }
      }
      return rows;
    }

    /** Each block also counts its own objects, and those of its stream. */
    long bytes(String id) {
      return names.length == 0 ? 0 : 512 + 2L * id.length() + 8L * names.length;
    }
  }

  /** The blocks of each stream, by their numbers. The least recently used stream comes first. */
  @GuardedBy("this")
  private final Map<String, TreeMap<Long, Block>> streams = new LinkedHashMap<>(16, 0.75f, true);

  private final long maxBytes;

  @GuardedBy("this")
  private long bytes;

  /** One stream may take half of the bytes. */
  TagIndex(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** A multiple of {@link #BLOCK_ROWS}. */
  private static long hash(boolean isTag, String name) {
    long hash = isTag ? 1 : 2;
    for (int i = 0; i < name.length(); i++) {
      hash = (Long.rotateLeft(hash, 29) ^ name.charAt(i)) * 0x9E3779B97F4A7C15L;
    }
    return hash & -BLOCK_ROWS;
  }

  /** Adds at least one row of a stream. */
  synchronized void add(String id, List<EventRow> rows) {
    TreeMap<Long, Block> blocks = streams.computeIfAbsent(id, absent -> new TreeMap<>());
    var byBlock = rows.stream().collect(Collectors.groupingBy(r -> r.sequenceNr() / BLOCK_ROWS));
    for (Map.Entry<Long, List<EventRow>> some : byBlock.entrySet()) {
      Block before = blocks.getOrDefault(some.getKey(), UNKNOWN);
      Block after = before.with(some.getValue());
      blocks.put(some.getKey(), after);
      bytes += after.bytes(id) - before.bytes(id);
    }
    long own = blocks.values().stream().mapToLong(block -> block.bytes(id)).sum();
    while (own > maxBytes / 2) {
      own -= dropOldest(id, blocks);
    }
    while (bytes > maxBytes) {
      var idlest = streams.entrySet().iterator().next();
      dropOldest(idlest.getKey(), idlest.getValue());
    }
  }

  @GuardedBy("this")
  private long dropOldest(String id, NavigableMap<Long, Block> blocks) {
    long freed = blocks.pollFirstEntry().getValue().bytes(id);
    bytes -= freed;
    if (blocks.isEmpty()) {
      streams.remove(id);
    }
    return freed;
  }

  private synchronized Block block(String id, long number) {
    TreeMap<Long, Block> blocks = streams.get(id);
    return blocks == null ? UNKNOWN : blocks.getOrDefault(number, UNKNOWN);
  }

  /** The sequence numbers from {@code start} to {@code end}, up or down, that may match. Lazy. */
  LongStream candidates(String id, List<QueryItem> query, long start, long end) {
    int step = end < start ? -1 : 1;
    return LongStream.rangeClosed(0, Math.abs(end / BLOCK_ROWS - start / BLOCK_ROWS))
        .map(passed -> start / BLOCK_ROWS + step * passed)
        .flatMap(
            number ->
                block(id, number).candidates(query).stream()
                    .mapToLong(offset -> step * (number * BLOCK_ROWS + offset))
                    .sorted())
        .filter(signed -> step * start <= signed && signed <= step * end)
        .map(Math::abs);
  }
}
