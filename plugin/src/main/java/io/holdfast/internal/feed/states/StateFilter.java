// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.states;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.writerlog.LogEntry;
import org.jspecify.annotations.Nullable;

/** Selects durable states by their persistence ids, and by a tag unless that is null. */
public record StateFilter(FeedFilter ids, @Nullable String tag) implements EntryFilter {
  public static StateFilter tagged(String tag) {
    return new StateFilter(FeedFilter.all(), requireNonNull(tag, "tag"));
  }

  public static StateFilter slices(String entityType, int minSlice, int maxSlice) {
    return new StateFilter(
        FeedFilter.all().entityType(entityType).slices(minSlice, maxSlice), null);
  }

  /** The entry of a deletion has no tag, so it passes here; {@link #includes} checks the state. */
  @Override
  public boolean wants(LogEntry write, long from) {
    return write.isState()
        && from <= write.firstSequenceNr()
        && ids.includesStream(write.persistenceId())
        && (tag == null || write.tags().isEmpty() || write.tags().contains(tag));
  }

  @Override
  public boolean selects(LogEntry write) {
    return wants(write, write.firstSequenceNr());
  }

  @Override
  public FeedFilter.SliceRange slices() {
    return ids.sliceRange();
  }

  @Override
  public SoughtKeys keys() {
    return SoughtKeys.ofStates(ids, tag);
  }

  boolean includes(DurableStateRow state) {
    return tag == null || tag.equals(state.tag());
  }
}
