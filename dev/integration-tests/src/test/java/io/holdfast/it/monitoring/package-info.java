// SPDX-License-Identifier: Apache-2.0
/** The dashboard and the alerts, in a real Prometheus. */
@NullMarked
package io.holdfast.it.monitoring;

import org.jspecify.annotations.NullMarked;
