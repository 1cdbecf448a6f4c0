// SPDX-License-Identifier: Apache-2.0
/** The settings of the feed, and the types that several of its stages use. */
@NullMarked
package io.holdfast.internal.feed.common;

import org.jspecify.annotations.NullMarked;
