// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 2 of the feed: if no later row says which entries of a row were acknowledged, asks their
 * streams.
 */
@NullMarked
package io.holdfast.internal.feed.verdicts;

import org.jspecify.annotations.NullMarked;
