// SPDX-License-Identifier: Apache-2.0
/** The changes of durable states, found through the writer logs. */
@NullMarked
package io.holdfast.internal.feed.states;

import org.jspecify.annotations.NullMarked;
