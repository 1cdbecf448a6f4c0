// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import java.time.Instant;

/**
 * An event that waits for earlier messages of its process; see {@link Workflows#waitingEvents}.
 *
 * @param streamId the stream of the entity that has stored the event
 * @param version its version in that stream
 * @param since when it began to wait
 * @param waitsFor names the message that holds it back, and its failure. The text is for people,
 *     and may change
 */
public record WaitingEvent(String streamId, long version, Instant since, String waitsFor) {}
