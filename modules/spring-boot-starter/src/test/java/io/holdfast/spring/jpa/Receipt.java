// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

@Entity
class Receipt {
  @Id UUID id = UUID.randomUUID();
  String customer = "";
  long cents;

  Receipt() {}

  Receipt(String customer, long cents) {
    this.customer = customer;
    this.cents = cents;
  }
}
