// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * An index of the command ids in one stream, so that {@link CommandService#handleOnce} recognizes a
 * retry without reading the whole stream. Immutable.
 *
 * <p>Each event of a command with an id has a tag with that id. The index is folded together with
 * the state, and an append expects exactly the events of that state. So if another node has stored
 * the command, either the index has its tag, or the append gets a conflict.
 *
 * <p>To save memory, an entry is one {@code long}: 32 bits of the tag's hash, and then 32 bits of
 * the event's version, counted from the start of its chunk. In a chunk that starts at version 500,
 * event 507 with the hash 0xCAFEF00D is 0xCAFEF00D_00000007. Two ids may have the same hash, so
 * {@link EarlierCalls} reads the events to be sure.
 *
 * @param from the first version that is covered. A snapshot has no ids, so they may begin after it
 * @param chunks the oldest first. Ids leave the {@link #WINDOW} a whole chunk at a time
 */
record CommandIds(long from, List<Chunk> chunks) {
  /** An id is remembered until this many events follow. */
  static final int WINDOW = 100_000;

  /** Stored events have these prefixes: never change them. */
  private static final String TAG_PREFIX = "holdfast-command:";

  private static final String STREAMS_PREFIX = "holdfast-streams:";

  private static final int MAX_ID_LENGTH = 400;
  private static final int CHUNK_EVENTS = 1_000;

  /** The entries for the versions from first to last. They are sorted, and so grouped by hash. */
  @SuppressWarnings("ArrayRecordComponent")
  record Chunk(long first, long last, long[] entries) {}

  static String tag(String streamId, String commandId) {
    if (commandId.isEmpty() || commandId.length() > MAX_ID_LENGTH) {
      throw new RejectedException(
          streamId,
          "the command id has %s characters, but must have 1–%s; use a UUID, or a hash of a long id"
              .formatted(commandId.length(), MAX_ID_LENGTH));
    }
    return TAG_PREFIX + commandId;
  }

  /**
   * All tags of a command's events. A transaction counts as stored if any of its streams has its
   * id. That would be wrong if a command to other streams had used the id. So a transaction adds a
   * second tag, with a hash of its stream ids, which {@link #hasStreams} checks.
   */
  static Set<String> tags(String tag, Set<String> streamIds) {
    if (streamIds.size() == 1) {
      return Set.of(tag);
    }
    String ids = streamIds.stream().sorted().map(id -> id.length() + ":" + id).collect(joining());
    return Set.of(tag, STREAMS_PREFIX + UUID.nameUUIDFromBytes(ids.getBytes(UTF_8)));
  }

  /** Whether an event with a command's tag was stored by a command to these streams. */
  static boolean hasStreams(StreamDomainEvent<?> event, String tag, Set<String> streamIds) {
    return streamIds.size() == 1
        ? event.tags().stream().noneMatch(other -> other.startsWith(STREAMS_PREFIX))
        : event.tags().containsAll(tags(tag, streamIds));
  }

  /** These ids, and those of the next events. */
  CommandIds after(List<StreamDomainEvent<?>> events) {
    List<StreamDomainEvent<?>> tagged = new ArrayList<>();
    for (StreamDomainEvent<?> event : events) {
      if (!event.tags().isEmpty() && commandTags(event).findAny().isPresent()) {
        tagged.add(event);
      }
    }
    if (tagged.isEmpty()) {
      return this;
    }
    long last = tagged.get(tagged.size() - 1).version();
    List<Chunk> kept = new ArrayList<>(chunks);
    kept.removeIf(chunk -> chunk.last() < last - WINDOW);
    Chunk open =
        kept.isEmpty() || kept.get(kept.size() - 1).entries().length >= CHUNK_EVENTS
            ? new Chunk(tagged.get(0).version(), last, new long[0])
            : kept.remove(kept.size() - 1);
    LongStream added = tagged.stream().flatMapToLong(event -> entriesOf(event, open));
    long[] entries = LongStream.concat(Arrays.stream(open.entries()), added).sorted().toArray();
    kept.add(new Chunk(open.first(), last, entries));
    return new CommandIds(from, kept);
  }

  /** These ids, and those of the events that follow them. */
  CommandIds followedBy(CommandIds later) {
    return new CommandIds(from, Stream.concat(chunks.stream(), later.chunks.stream()).toList());
  }

  /** The lowest and the highest version at which events may have this tag. */
  LongSummaryStatistics candidates(String tag) {
    long lowest = lowestEntry(tag);
    LongSummaryStatistics versions = new LongSummaryStatistics();
    for (Chunk chunk : chunks) {
      long[] entries = chunk.entries();
      int found = Arrays.binarySearch(entries, lowest);
      int start = found < 0 ? -found - 1 : found;
      for (int i = start; i < entries.length && haveSameHash(entries[i], lowest); i++) {
        versions.accept(chunk.first() + entries[i] - lowest);
      }
    }
    return versions;
  }

  private static LongStream entriesOf(StreamDomainEvent<?> event, Chunk chunk) {
    return commandTags(event).mapToLong(tag -> lowestEntry(tag) + event.version() - chunk.first());
  }

  private static boolean haveSameHash(long entry, long other) {
    return entry >> Integer.SIZE == other >> Integer.SIZE;
  }

  private static Stream<String> commandTags(StreamDomainEvent<?> event) {
    return event.tags().stream().filter(tag -> tag.startsWith(TAG_PREFIX));
  }

  /** The tag's FNV-1a hash, reduced to the upper 32 bits. The bits of the version are zero. */
  private static long lowestEntry(String tag) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < tag.length(); i++) {
      hash = (hash ^ tag.charAt(i)) * 0x100000001b3L;
    }
    return (hash ^ (hash >>> Integer.SIZE)) << Integer.SIZE;
  }
}
