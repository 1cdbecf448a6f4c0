// SPDX-License-Identifier: Apache-2.0
/**
 * Queries that read events without starting the actor. {@link
 * io.holdfast.query.HoldfastReadJournal} reads the events of any persistent actor, and of the event
 * store's streams. It emits only events that can no longer be rolled back.
 */
@NullMarked
package io.holdfast.query;

import org.jspecify.annotations.NullMarked;
