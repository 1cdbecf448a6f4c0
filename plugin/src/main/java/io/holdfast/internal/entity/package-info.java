// SPDX-License-Identifier: Apache-2.0
/**
 * The stream entity, which is the sharded persistent actor behind each stream, and the hosting of
 * streams.
 *
 * <p>The actor gets <em>queries</em>, which the code also calls questions, and <em>commands</em>. A
 * command is an append or a <em>change</em>: truncating, deleting, closing, or setting metadata. A
 * <em>part</em> is one stream's share of a transaction, and a <em>trial</em> only asks whether a
 * part could be appended. A <em>stamp</em> names the tickets of an {@linkplain
 * io.holdfast.internal.attempt attempt}. Ids are <em>fresh</em> in the first attempt of the call
 * that has generated them, so they cannot be stored yet.
 */
@NullMarked
package io.holdfast.internal.entity;

import org.jspecify.annotations.NullMarked;
