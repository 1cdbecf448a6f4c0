// SPDX-License-Identifier: Apache-2.0
/** A node that joins a running cluster, in the package of the builder whose settings it needs. */
@NullMarked
package io.holdfast.embedded;

import org.jspecify.annotations.NullMarked;
