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
 * Where the commands with ids have their events in a stream. Immutable.
 *
 * <p>Each such event has a tag with the id. The tags are folded together with the state, and an
 * append expects exactly the events of its state. So a command whose tag is not here cannot be
 * stored twice, whichever node has handled it before.
 *
 * <p>An event takes eight bytes: a hash of its tag, and its version. Another id may have the same
 * hash, so only the events themselves prove that a command is a repeat.
 *
 * @param from the first version that is covered. A snapshot has no ids
 * @param chunks the oldest first
 */
record CommandIds(long from, List<Chunk> chunks) {
  /** An id is remembered until this many events follow. */
  static final int WINDOW = 100_000;

  /** Stored events have these prefixes: never change them. */
  private static final String TAG_PREFIX = "holdfast-command:";

  private static final String STREAMS_PREFIX = "holdfast-streams:";

  private static final int MAX_ID_LENGTH = 400;
  private static final int CHUNK_EVENTS = 1_000;

  /**
   * @param entries sorted. The upper half of each is a hash, the lower one its version less {@code
   *     first}
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Chunk(long first, long last, long[] entries) {}

  /** The tag of a command's events. */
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
   * All tags of a command's events. Those of a transaction also name its streams, because one of
   * them that knows the id speaks for all.
   */
  static Set<String> tags(String tag, Set<String> streamIds) {
    if (streamIds.size() == 1) {
      return Set.of(tag);
    }
    String all = streamIds.stream().sorted().map(id -> id.length() + ":" + id).collect(joining());
    return Set.of(tag, STREAMS_PREFIX + UUID.nameUUIDFromBytes(all.getBytes(UTF_8)));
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
    LongStream added =
        tagged.stream()
            .flatMapToLong(
                event ->
                    commandTags(event)
                        .mapToLong(tag -> hash(tag) + event.version() - open.first()));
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
    long hash = hash(tag);
    LongSummaryStatistics versions = new LongSummaryStatistics();
    for (Chunk chunk : chunks) {
      long[] entries = chunk.entries();
      int found = Arrays.binarySearch(entries, hash);
      for (int i = found < 0 ? -found - 1 : found;
          i < entries.length && entries[i] >> Integer.SIZE == hash >> Integer.SIZE;
          i++) {
        versions.accept(chunk.first() + entries[i] - hash);
      }
    }
    return versions;
  }

  private static Stream<String> commandTags(StreamDomainEvent<?> event) {
    return event.tags().stream().filter(tag -> tag.startsWith(TAG_PREFIX));
  }

  /** The upper half of an entry, from FNV-1a. */
  private static long hash(String tag) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < tag.length(); i++) {
      hash = (hash ^ tag.charAt(i)) * 0x100000001b3L;
    }
    return (hash ^ (hash >>> Integer.SIZE)) << Integer.SIZE;
  }
}
