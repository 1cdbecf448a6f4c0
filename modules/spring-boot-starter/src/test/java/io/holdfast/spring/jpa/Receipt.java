// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Receipt {
  @Id String id = "";
  long cents;

  Receipt() {}

  Receipt(String id, long cents) {
    this.id = id;
    this.cents = cents;
  }
}
