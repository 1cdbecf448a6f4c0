// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import io.holdfast.eventstore.protocol.StreamCommand;

/**
 * A command that writes, as an event store sends it. A node of an earlier release reads it from the
 * network as the command alone.
 */
public record Attempt(StreamCommand command, Stamp stamp) {}
