// SPDX-License-Identifier: Apache-2.0
/** Stage 2 of the feed: decides the entries of overdue rows by reading their streams. */
@NullMarked
package io.holdfast.internal.feed.verdicts;

import org.jspecify.annotations.NullMarked;
