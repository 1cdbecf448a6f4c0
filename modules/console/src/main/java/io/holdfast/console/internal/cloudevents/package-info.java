// SPDX-License-Identifier: Apache-2.0
/** Reads logs of CloudEvents 1.0 in JSON, for {@code ./demo FILE} and for imports over HTTP. */
@NullMarked
package io.holdfast.console.internal.cloudevents;

import org.jspecify.annotations.NullMarked;
