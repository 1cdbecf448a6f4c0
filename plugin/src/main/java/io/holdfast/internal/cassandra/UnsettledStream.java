// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/**
 * Appears on the actor system's event stream when a reader waits for the claim that has revoked an
 * epoch.
 *
 * @param store the path of the store's sections in the configuration
 */
public record UnsettledStream(String store, String persistenceId, long epoch)
    implements NoSerializationVerificationNeeded {}
