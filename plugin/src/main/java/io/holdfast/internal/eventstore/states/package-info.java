// SPDX-License-Identifier: Apache-2.0
/** Keeps the mutable states of deciders apart. */
@NullMarked
package io.holdfast.internal.eventstore.states;

import org.jspecify.annotations.NullMarked;
