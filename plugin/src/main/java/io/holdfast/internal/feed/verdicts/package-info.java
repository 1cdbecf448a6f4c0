// SPDX-License-Identifier: Apache-2.0
/** Stage 2 of the feed: decides a silent writer's last entries by reading their streams. */
@NullMarked
package io.holdfast.internal.feed.verdicts;

import org.jspecify.annotations.NullMarked;
