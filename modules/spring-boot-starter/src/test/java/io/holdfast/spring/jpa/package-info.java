// SPDX-License-Identifier: Apache-2.0
/** An application with Spring Data JPA. It has its own package, because Spring scans that. */
@NullMarked
package io.holdfast.spring.jpa;

import org.jspecify.annotations.NullMarked;
