// SPDX-License-Identifier: Apache-2.0
/**
 * The types and tags by which queries and filters select events, and the truncations by which folds
 * refuse them.
 *
 * <p><b>Tests.</b> In this module, see {@code internal.cassandra.events.TagIndexTest}. In {@code
 * dev/integration-tests}, see {@code it.decider.QueriedTypesTest}.
 */
@NullMarked
package io.holdfast.internal.criteria;

import org.jspecify.annotations.NullMarked;
