// SPDX-License-Identifier: Apache-2.0
/**
 * The application's handler: its kinds, its calls, its failures, and the offsets that it stores.
 */
@NullMarked
package io.holdfast.internal.subscription.handler;

import org.jspecify.annotations.NullMarked;
