// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import java.util.UUID;
import org.springframework.data.repository.CrudRepository;

interface Receipts extends CrudRepository<Receipt, UUID> {}
