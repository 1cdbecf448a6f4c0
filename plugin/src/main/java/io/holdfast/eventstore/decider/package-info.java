// SPDX-License-Identifier: Apache-2.0
/**
 * Aggregates in ten lines. A {@link io.holdfast.eventstore.decider.StreamDecider} holds the
 * decision logic for one kind of stream as pure functions. A {@link
 * io.holdfast.eventstore.decider.CommandService} applies it to the streams of an {@link
 * io.holdfast.eventstore.EventStore}. {@link io.holdfast.eventstore.decider.SeveralStreams} is for
 * decisions that concern more than one stream.
 */
@NullMarked
package io.holdfast.eventstore.decider;

import org.jspecify.annotations.NullMarked;
