// SPDX-License-Identifier: Apache-2.0
/** Imports and exports of CloudEvents over HTTP. The demo imports with these classes, too. */
@NullMarked
package io.holdfast.sample.transfer;

import org.jspecify.annotations.NullMarked;
