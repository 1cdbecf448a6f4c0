// SPDX-License-Identifier: Apache-2.0
/**
 * Notifications between the nodes of a cluster: whose log has grown. They wake the readers of the
 * feed, which otherwise look at intervals. Nothing depends on a notification: if one is lost, late,
 * repeated or wrong, only the time changes at which readers look.
 *
 * <p><b>Tests.</b> In this package, start with {@code LogHintsTest}. In {@code
 * dev/integration-tests}, see {@code it.query.FeedHintsTest}.
 */
@NullMarked
package io.holdfast.internal.notifications;

import org.jspecify.annotations.NullMarked;
