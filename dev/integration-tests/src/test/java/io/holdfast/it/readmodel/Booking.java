// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

sealed interface Booking {
  record Booked(int seat) implements Booking {}

  record Upgraded(int seat) implements Booking {}
}
