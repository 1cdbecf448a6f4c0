// SPDX-License-Identifier: Apache-2.0
/** Tests the console's HTTP API with the sample's settings and nodes, which serve all routes. */
@NullMarked
package io.holdfast.console.internal.http;

import org.jspecify.annotations.NullMarked;
