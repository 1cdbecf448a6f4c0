// SPDX-License-Identifier: Apache-2.0
/** Deletes and renames subscriptions. */
@NullMarked
package io.holdfast.internal.subscription.names;

import org.jspecify.annotations.NullMarked;
