// SPDX-License-Identifier: Apache-2.0
/**
 * The actor behind each stream, which Cluster Sharding places on one node, and the classes that
 * host these actors and send requests to them.
 *
 * <p>The actor gets queries and commands. A command is an append or a change: truncating, deleting,
 * closing, or setting metadata. In a transaction, each stream is a <em>participant</em> of a
 * two-phase commit, and a <em>trial</em> is a dry run that only asks whether it could append its
 * events. A command's <em>stamp</em> makes {@linkplain io.holdfast.internal.attempt retries} safe.
 * Event ids are <em>fresh</em> in the first attempt of the call that generated them, so they cannot
 * be stored yet.
 *
 * <p><b>Tests.</b> In this package, start with {@code StreamEntityTest}, {@code AppendGroupTest},
 * {@code AttemptSearchTest} and {@code RivalTransactionsTest}. In {@code dev/integration-tests},
 * see {@code it.contract.ClusterEventStoreTest}, {@code it.sharding} and {@code it.transaction}.
 */
@NullMarked
package io.holdfast.internal.entity;

import org.jspecify.annotations.NullMarked;
