// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

/**
 * An entry of a writer log.
 *
 * @param writer the writer's number
 * @param index of the entry in its row
 */
public record EntryPlace(long writer, long position, int index) {}
