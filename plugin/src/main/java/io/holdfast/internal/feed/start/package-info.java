// SPDX-License-Identifier: Apache-2.0
/**
 * Brings a reader to its first positions in the logs: from the present, from a time, from a merged
 * offset, or through all stored streams.
 */
@NullMarked
package io.holdfast.internal.feed.start;

import org.jspecify.annotations.NullMarked;
