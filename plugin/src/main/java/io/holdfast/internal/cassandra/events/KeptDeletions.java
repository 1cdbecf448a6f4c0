// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.internal.fence.RecoveredStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The deletions of a persistent actor whose events are kept for the feed. They are only a field of
 * the stream's properties, which the fence, the logs and the copies do not interpret. For these,
 * the events still exist. Immutable.
 *
 * <p>With {@code "kept":[[5,t1],[9,t2]]}, the actor recovers from event 10 on. When t1 is older
 * than {@code feed.keep-deleted-events}, the rows up to 5 are <em>purged</em>, and then their
 * {@link Deletion} is removed.
 */
public final class KeptDeletions {
  private static final String FIELD = "kept";
  private static final int MAX_DELETIONS = 32;
  private static final long ANY_TIME = Long.MAX_VALUE;
  private static final JsonMapper JSON = new JsonMapper();

  /** The events up to a sequence number were deleted at this time, or earlier. */
  private record Deletion(long sequenceNr, long millis) {}

  private final ObjectNode otherProperties;

  /** In the order of their sequence numbers. */
  private final List<Deletion> deletions = new ArrayList<>();

  private KeptDeletions(ObjectNode properties) {
    for (JsonNode deletion : properties.path(FIELD)) {
      deletions.add(new Deletion(deletion.path(0).asLong(), deletion.path(1).asLong()));
    }
    properties.remove(FIELD);
    this.otherProperties = properties;
  }

  /** Finds no deletions in malformed properties; reporting those is left to the event store. */
  public static KeptDeletions in(@Nullable String properties) {
    try {
      return new KeptDeletions(
          properties != null && JSON.readTree(properties) instanceof ObjectNode fields
              ? fields
              : JSON.createObjectNode());
    } catch (JsonProcessingException e) {
      return in(null);
    }
  }

  /** The sequence number up to which events are deleted for everybody but the feed. */
  public static long deletedTo(long purgedTo, @Nullable String properties) {
    return properties == null ? purgedTo : Math.max(purgedTo, in(properties).madeBy(ANY_TIME));
  }

  /**
   * The highest sequence number that is used up. Deleted numbers count, even if a restore has lost
   * their events.
   */
  public static long usedTo(long highestStored, @Nullable String properties) {
    return Math.max(highestStored, deletedTo(0, properties));
  }

  /** A stream as its actor sees it: see {@link #deletedTo} and {@link #usedTo}. */
  public static RecoveredStream applyTo(RecoveredStream stream) {
    long to = deletedTo(stream.deletedTo(), stream.properties());
    long highest = Math.max(to, stream.highestSequenceNr());
    return new RecoveredStream(
        highest,
        to,
        stream.properties(),
        stream.truncation(),
        stream.epoch(),
        stream.sizes(),
        stream.lastAuthor());
  }

  /**
   * Whether the event store has stored properties: any text that is not just the kept deletions.
   */
  public static boolean hasOtherProperties(@Nullable String properties) {
    KeptDeletions kept = in(properties);
    // The strings are compared because "{}" and malformed JSON also parse to no other fields.
    return properties != null
        && (!kept.otherProperties.isEmpty() || !properties.equals(kept.json(kept.deletions)));
  }

  /** The highest sequence number deleted by a time, in milliseconds since 1970; 0 for none. */
  public long madeBy(long millis) {
    return deletions.stream()
        .takeWhile(deletion -> deletion.millis() <= millis)
        .mapToLong(Deletion::sequenceNr)
        .max()
        .orElse(0);
  }

  /** The time of the first deletion, in milliseconds since 1970. */
  public OptionalLong firstMillis() {
    return deletions.stream().mapToLong(Deletion::millis).findFirst();
  }

  /**
   * The properties after a deletion beyond all earlier ones. To limit their number, the new one may
   * replace the last one. That can delay a purge, but never makes it early.
   *
   * @param step deletions within one such period are merged
   */
  public String with(long sequenceNr, long millis, Duration step) {
    List<Deletion> next = new ArrayList<>(deletions);
    Deletion last = next.isEmpty() ? null : next.get(next.size() - 1);
    long time = last == null ? millis : Math.max(millis, last.millis());
    boolean isSameStep = last != null && last.millis() / step.toMillis() == time / step.toMillis();
    if (last != null && (isSameStep || next.size() >= MAX_DELETIONS)) {
      next.remove(last);
    }
    next.add(new Deletion(sequenceNr, time));
    return json(next);
  }

  /** The properties without the deletions of purged events; empty if that changes nothing. */
  public Optional<String> without(long purgedTo) {
    List<Deletion> left =
        deletions.stream().filter(deletion -> deletion.sequenceNr() > purgedTo).toList();
    return left.size() == deletions.size() ? Optional.empty() : Optional.of(json(left));
  }

  private String json(List<Deletion> kept) {
    ObjectNode properties = otherProperties.deepCopy();
    ArrayNode field = properties.putArray(FIELD);
    kept.forEach(deletion -> field.addArray().add(deletion.sequenceNr()).add(deletion.millis()));
    return properties.toString();
  }
}
