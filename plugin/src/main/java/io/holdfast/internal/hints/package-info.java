// SPDX-License-Identifier: Apache-2.0
/**
 * The message of {@link io.holdfast.internal.notifications}. These classes cannot move: released
 * configurations and the receptionist's key contain their names.
 *
 * <p><b>Tests.</b> In this module, see {@code internal.notifications.LogHintsTest}. In {@code
 * dev/integration-tests}, see {@code it.query.FeedHintsTest}.
 */
@NullMarked
package io.holdfast.internal.hints;

import org.jspecify.annotations.NullMarked;
