// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

@Entity
class Voucher {
  @Id @GeneratedValue @Nullable Long id;
  long cents;
}
