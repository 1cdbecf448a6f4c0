// SPDX-License-Identifier: Apache-2.0
/** The builds of an application that have run a subscription, and the events that they select. */
@NullMarked
package io.holdfast.internal.subscription.builds;

import org.jspecify.annotations.NullMarked;
