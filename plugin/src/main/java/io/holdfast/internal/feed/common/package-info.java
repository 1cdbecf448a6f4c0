// SPDX-License-Identifier: Apache-2.0
/**
 * The settings of the feed, and the types that several of its stages use.
 *
 * <p><b>Tests.</b> In this package, start with {@code FeedSettingsTest} and {@code
 * SharedPagesTest}.
 */
@NullMarked
package io.holdfast.internal.feed.common;

import org.jspecify.annotations.NullMarked;
