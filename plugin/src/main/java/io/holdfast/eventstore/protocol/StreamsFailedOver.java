// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/**
 * Published on the actor system's event stream when an event store of this node begins to send the
 * requests for the streams of an unreachable member to temporary replacement actors on other nodes.
 */
public record StreamsFailedOver(Address member) implements NoSerializationVerificationNeeded {}
