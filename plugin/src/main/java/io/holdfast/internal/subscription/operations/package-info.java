// SPDX-License-Identifier: Apache-2.0
/** The operations on a subscription that the Java API, the tool and the console share. */
@NullMarked
package io.holdfast.internal.subscription.operations;

import org.jspecify.annotations.NullMarked;
