// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that depends on Pekko's private API, which any version of Pekko may change. {@code
 * docs/decisions/0013-pekkos-private-api-in-one-package.md} says why Holdfast needs it. The package
 * also hides the differences between Pekko 1 and Pekko 2.
 *
 * <p><b>Tests.</b> In this package, start with {@code PekkoVersionTest}. In {@code
 * dev/integration-tests}, see {@code it.journal.JournalProtocolTest}.
 */
@NullMarked
package io.holdfast.internal.pekko;

import org.jspecify.annotations.NullMarked;
