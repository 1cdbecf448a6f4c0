// SPDX-License-Identifier: Apache-2.0
/**
 * Stops the operations whose answers could be wrong. {@link Check} lists the checks, and {@link
 * Fitness} applies their effects. {@link Agreement} compares the node with the other members of its
 * cluster, and {@link Contact} tells whether it reaches Cassandra.
 */
@NullMarked
package io.holdfast.internal.fitness;

import org.jspecify.annotations.NullMarked;
