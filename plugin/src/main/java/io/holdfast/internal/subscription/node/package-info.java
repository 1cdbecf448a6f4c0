// SPDX-License-Identifier: Apache-2.0
/** The state and the settings that the parts of a subscription share on one node. */
@NullMarked
package io.holdfast.internal.subscription.node;

import org.jspecify.annotations.NullMarked;
