// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.kafka;

import org.jspecify.annotations.NullMarked;
