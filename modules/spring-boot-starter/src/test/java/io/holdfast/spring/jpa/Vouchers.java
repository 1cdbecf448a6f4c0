// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import org.springframework.data.repository.CrudRepository;

interface Vouchers extends CrudRepository<Voucher, Long> {}
