// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.cli.restore;

import org.jspecify.annotations.NullMarked;
