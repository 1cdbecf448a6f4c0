// SPDX-License-Identifier: Apache-2.0
/**
 * The application's handler: its kinds, its calls, its failures, and the offsets that it stores.
 *
 * <p><b>Tests.</b> In this package, start with {@code EventHandlingTest} and {@code
 * OwedAnnotationTest}. In {@code dev/integration-tests}, see {@code
 * it.subscription.OneCallAtATimeTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.handler;

import org.jspecify.annotations.NullMarked;
