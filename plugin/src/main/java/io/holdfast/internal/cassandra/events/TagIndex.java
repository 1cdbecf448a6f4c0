// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.criteria.QueryItem;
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
 * A node's in-memory cache of which rows have which event types and tags. A read with a query fills
 * it, so that later reads can skip the rows that do not match. It stores only hashes. Thread-safe.
 *
 * <p>Only rows that can no longer change are added, and a sequence number is not reused while a
 * node runs. So the index is never outdated, whichever node writes to the stream. It only rules
 * rows out: the reader still tests each candidate, and every unknown row is a candidate. Therefore
 * any entry can be evicted. A stream loses its oldest rows first, because deletions begin there.
 */
final class TagIndex {
  private static final int BLOCK_ROWS = 1024;
  private static final long HASH_MASK = -BLOCK_ROWS; // all but the low ten bits
  private static final long TAG_SEED = 1;
  private static final long TYPE_SEED = 2;
  private static final int BLOCK_OVERHEAD_BYTES = 512;
  private static final Block UNKNOWN = new Block(new BitSet(), new long[0]);

  /**
   * The known rows among {@link #BLOCK_ROWS} consecutive ones. Immutable.
   *
   * @param names one number for each type and tag of each row: its hash in the high bits, and the
   *     row's offset in the block in the low ten. They are sorted, so the rows of one name are
   *     adjacent
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Block(BitSet known, long[] names) {
    Block with(List<EventRow> rows) {
      BitSet nowKnown = (BitSet) known.clone();
      LongStream.Builder addedNames = LongStream.builder();
      for (EventRow row : rows) {
        int offset = (int) (row.sequenceNr() % BLOCK_ROWS);
        if (!known.get(offset)) {
          nowKnown.set(offset);
          addedNames.add(hash(TYPE_SEED, row.type()) + offset);
          row.tags().forEach(tag -> addedNames.add(hash(TAG_SEED, tag) + offset));
        }
      }
      LongStream merged = LongStream.concat(Arrays.stream(names), addedNames.build());
      return nowKnown.equals(known) ? this : new Block(nowKnown, merged.sorted().toArray());
    }

    /** The offsets of unknown rows, and of those with all tags and any type of a query's item. */
    BitSet candidates(List<QueryItem> query) {
      BitSet candidates = (BitSet) known.clone();
      candidates.flip(0, BLOCK_ROWS);
      for (QueryItem item : query) {
        BitSet rows = (BitSet) known.clone();
        item.tags().forEach(tag -> rows.and(withAny(TAG_SEED, Set.of(tag))));
        if (!item.types().isEmpty() && !rows.isEmpty()) {
          rows.and(withAny(TYPE_SEED, item.types()));
        }
        candidates.or(rows);
      }
      return candidates;
    }

    private BitSet withAny(long seed, Set<String> wanted) {
      BitSet rows = new BitSet();
      for (String name : wanted) {
        long hash = hash(seed, name);
        int found = Arrays.binarySearch(names, hash);
        int first = found < 0 ? -found - 1 : found;
        for (int at = first; at < names.length && (names[at] & HASH_MASK) == hash; at++) {
          rows.set((int) (names[at] - hash));
        }
      }
      return rows;
    }

    /** Each block also counts its own objects, and those of its stream. */
    long bytes(String id) {
      return names.length == 0 ? 0 : BLOCK_OVERHEAD_BYTES + 2L * id.length() + 8L * names.length;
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

  private static long hash(long seed, String name) {
    long hash = seed;
    for (int i = 0; i < name.length(); i++) {
      hash = (Long.rotateLeft(hash, 29) ^ name.charAt(i)) * 0x9E3779B97F4A7C15L;
    }
    return hash & HASH_MASK;
  }

  /** Adds rows of a stream, at least one. */
  synchronized void add(String id, List<EventRow> rows) {
    TreeMap<Long, Block> blocks = streams.computeIfAbsent(id, absent -> new TreeMap<>());
    var byBlock = rows.stream().collect(Collectors.groupingBy(r -> r.sequenceNr() / BLOCK_ROWS));
    for (Map.Entry<Long, List<EventRow>> ofBlock : byBlock.entrySet()) {
      Block before = blocks.getOrDefault(ofBlock.getKey(), UNKNOWN);
      Block after = before.with(ofBlock.getValue());
      blocks.put(ofBlock.getKey(), after);
      bytes += after.bytes(id) - before.bytes(id);
    }
    dropToLimits(id, blocks);
  }

  private synchronized void dropToLimits(String id, NavigableMap<Long, Block> blocks) {
    long streamBytes = blocks.values().stream().mapToLong(block -> block.bytes(id)).sum();
    while (streamBytes > maxBytes / 2) {
      streamBytes -= dropOldest(id, blocks);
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

  private synchronized Block block(String id, long blockNr) {
    TreeMap<Long, Block> blocks = streams.get(id);
    return blocks == null ? UNKNOWN : blocks.getOrDefault(blockNr, UNKNOWN);
  }

  /** The sequence numbers from {@code start} to {@code end}, up or down, that may match. Lazy. */
  LongStream candidates(String id, List<QueryItem> query, long start, long end) {
    // A LongStream sorts only upwards. To go down, each number is negated, and restored at the end:
    // a block's candidates 3, 5, 9 are sorted as -9, -5, -3, and returned as 9, 5, 3. The filter
    // negates the bounds, too. It drops the numbers of the first and last block that lie outside.
    int sign = end < start ? -1 : 1;
    return LongStream.rangeClosed(0, Math.abs(end / BLOCK_ROWS - start / BLOCK_ROWS))
        .map(blocksPassed -> start / BLOCK_ROWS + sign * blocksPassed)
        .flatMap(blockNr ->
            block(id, blockNr).candidates(query).stream()
                .mapToLong(offset -> sign * (blockNr * BLOCK_ROWS + offset))
                .sorted())
        .filter(signed -> sign * start <= signed && signed <= sign * end)
        .map(Math::abs);
  }
}
