// SPDX-License-Identifier: Apache-2.0
/** Drives stages 1–4 of the feed for one reader, and says why that reader does not advance. */
@NullMarked
package io.holdfast.internal.feed.cursor;

import org.jspecify.annotations.NullMarked;
