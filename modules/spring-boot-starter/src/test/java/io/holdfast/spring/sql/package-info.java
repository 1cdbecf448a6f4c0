// SPDX-License-Identifier: Apache-2.0
/** Applications with Spring Data JDBC and jOOQ. Spring scans this package for repositories. */
@NullMarked
package io.holdfast.spring.sql;

import org.jspecify.annotations.NullMarked;
