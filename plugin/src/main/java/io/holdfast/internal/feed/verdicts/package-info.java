// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 2 of the feed: decides the entries of overdue rows by reading their streams.
 *
 * <p><b>Tests.</b> In this module, see {@code internal.feed.EntryVerdictsTest}. In {@code
 * dev/integration-tests}, see {@code it.fence.EarlyEntriesTest}.
 */
@NullMarked
package io.holdfast.internal.feed.verdicts;

import org.jspecify.annotations.NullMarked;
