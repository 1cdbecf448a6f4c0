// SPDX-License-Identifier: Apache-2.0
/**
 * The connection to Cassandra, for applications that have their own session, and the schema, for
 * operators who create the tables themselves.
 */
@NullMarked
package io.holdfast.cassandra;

import org.jspecify.annotations.NullMarked;
