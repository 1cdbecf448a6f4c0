// SPDX-License-Identifier: Apache-2.0
/**
 * The operations on a subscription that the Java API, the tool and the console share.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code
 * it.subscription.RequestedReplayTest} and {@code it.subscription.AcceptedRollbackTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.operations;

import org.jspecify.annotations.NullMarked;
