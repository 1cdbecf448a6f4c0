// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the mutable states of deciders apart. States are cached, so a change in place could reach
 * the next command although its event was never stored. A declared policy prevents this by copies,
 * or promises that it never happens.
 *
 * <p>Without a policy, {@code UndeclaredState} uses reflection. It sees a state as a graph: the
 * <em>parts</em> of an object are its fields and elements, and immutable values, such as strings,
 * are the leaves. An {@code Imprint} records this graph. If {@code evolve} then adds to a list and
 * the append fails, the imprint fills the list with its former parts again.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.decider.MutableStatesTest}.
 */
@NullMarked
package io.holdfast.internal.eventstore.states;

import org.jspecify.annotations.NullMarked;
