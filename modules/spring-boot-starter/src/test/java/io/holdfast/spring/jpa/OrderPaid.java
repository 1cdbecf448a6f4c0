// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

record OrderPaid(String customer, long cents) {}
