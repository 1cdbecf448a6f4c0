// SPDX-License-Identifier: Apache-2.0
/** The feed, as a subscription reads it. */
@NullMarked
package io.holdfast.internal.subscription.reading;

import org.jspecify.annotations.NullMarked;
