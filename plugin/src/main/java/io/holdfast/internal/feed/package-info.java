// SPDX-License-Identifier: Apache-2.0
/**
 * The feed: all events of all streams, with each stream in order. {@code Feed} assembles a reader
 * from the packages below.
 *
 * <p><b>The problem.</b> Cassandra has no order across partitions. An order by time would need a
 * safety window, and would still miss a write that arrives later.
 *
 * <p><b>The idea.</b> Each writer numbers the rows of its own log without gaps, so a reader knows
 * when it lacks one. An offset is a position in each log. When a stream moves, its new owner's next
 * row says how far readers must have come in the former owner's log. This keeps {@link
 * io.holdfast.internal.errors.Invariant#WHOLE_FEED} without clocks.
 *
 * <p><b>An example.</b> A logs event 4 of a stream in its row 7, and its row 8 shows the event as
 * acknowledged. B takes the stream, and logs event 5 in a row that depends on A's position 8. A
 * reader that finds B's row first holds it back until it has passed A's row 7. If A had died before
 * row 8, B would log event 4 again.
 *
 * <p>A row passes seven stages: {@code logs} reads it, {@code verdicts} decides it if its writer
 * does not, {@code order} merges it, {@code selection} filters its batches, {@code paging} divides
 * them, {@code fetch} reads their events, and the event store's {@code DecodedFeed} decodes these.
 * {@code cursor} drives the first four.
 *
 * <p><b>Tests.</b> In this package, start with {@code FeedSimulationTest} and {@code
 * CopiesSearchTest}. In {@code dev/integration-tests}, see {@code it.query}.
 */
@NullMarked
package io.holdfast.internal.feed;

import org.jspecify.annotations.NullMarked;
