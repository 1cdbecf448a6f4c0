// SPDX-License-Identifier: Apache-2.0
/** The commands about one stream, and about all streams. */
@NullMarked
package io.holdfast.cli.stream;

import org.jspecify.annotations.NullMarked;
