// SPDX-License-Identifier: Apache-2.0
/** Build-time code that is not packaged in any jar. */
@NullMarked
package io.holdfast.spring.metadata;

import org.jspecify.annotations.NullMarked;
