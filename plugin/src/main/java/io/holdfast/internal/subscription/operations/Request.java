// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Work that only a node of the application can do. It is stored as JSON, so the names must stay.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Request.Replay.class, name = "replay"),
  @JsonSubTypes.Type(value = Request.Skip.class, name = "skip"),
  @JsonSubTypes.Type(value = Request.Rebuild.class, name = "rebuild"),
  @JsonSubTypes.Type(value = Request.Acknowledge.class, name = "acknowledge"),
  @JsonSubTypes.Type(value = Request.PrepareResume.class, name = "prepare-resume")
})
public sealed interface Request {
  /** The result is a {@code ReplayedEvents}. */
  record Replay(ParkedChoice events) implements Request {}

  /** The result is a {@link Skipped}. */
  record Skip(int instance) implements Request {}

  /** Rebuilds a read model in SQL from an offset, or with null from where it first began. */
  record Rebuild(@Nullable String from, List<String> emptied) implements Request {}

  /**
   * The result lists those of the instances that run on the node, and follow the stored definition.
   */
  record Acknowledge(List<Integer> instances) implements Request {}

  /** Makes a read model in SQL look at its database, as {@code resume()} does first. */
  record PrepareResume() implements Request {}
}
