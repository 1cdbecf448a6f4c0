// SPDX-License-Identifier: Apache-2.0
/**
 * Read models in a SQL database, in which each event takes effect exactly once. Begin with {@link
 * io.holdfast.jdbc.JdbcReadModel}.
 */
@NullMarked
package io.holdfast.jdbc;

import org.jspecify.annotations.NullMarked;
