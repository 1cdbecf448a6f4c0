// SPDX-License-Identifier: Apache-2.0
/**
 * Stops the operations whose answers could be wrong. {@link Check} lists the checks, and {@link
 * Fitness} applies their effects. {@link Agreement} compares the node with the other members of its
 * cluster, and {@link Contact} tells whether it reaches Cassandra.
 *
 * <p><b>Tests.</b> In this package, start with {@code AgreementSearchTest} and {@code CheckTest}.
 * In {@code dev/integration-tests}, see {@code it.fitness}.
 */
@NullMarked
package io.holdfast.internal.fitness;

import org.jspecify.annotations.NullMarked;
