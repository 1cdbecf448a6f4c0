// SPDX-License-Identifier: Apache-2.0
/**
 * Checks a keyspace while it is in use. {@link io.holdfast.cli.verify.Verification} runs one {@link
 * io.holdfast.cli.common.Pass} after the other, each in parallel.
 *
 * <p>A first look at a part of a table may see it in the middle of a change. So everything that
 * looks wrong, a suspect, is read again, in an order in which no change can explain it, before it
 * becomes a {@link io.holdfast.cli.verify.Finding}.
 *
 * <p>Whether events and logs have the same batches is decided by two {@linkplain
 * io.holdfast.cli.verify.KeyFilter filters}, because all batches of a large keyspace would not fit
 * into memory. The logs fill the filter {@code logged}. The scan of the events checks each batch
 * against it, and fills the filter {@code stored}. A second scan of the logs checks against that.
 * Only a batch that a filter lacks is looked up. So a filter's error can hide a fault.
 */
@NullMarked
package io.holdfast.cli.verify;

import org.jspecify.annotations.NullMarked;
