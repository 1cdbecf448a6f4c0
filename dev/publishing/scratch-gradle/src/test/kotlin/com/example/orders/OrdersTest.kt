// SPDX-License-Identifier: Apache-2.0
package com.example.orders

import io.holdfast.testkit.InMemoryEventStore
import kotlinx.coroutines.future.await
import kotlinx.coroutines.runBlocking
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test

sealed interface OrderEvent

data class OrderPlaced(val item: String, val quantity: Int = 1) : OrderEvent

class OrdersTest {
  private val store = InMemoryEventStore.of(OrderEvent::class.java)
  private val orders = store.streams("Order", OrderEvent::class.java)

  @Test
  fun appendsAnEvent() = runBlocking<Unit> {
    val appended = orders.append("17", 0, OrderPlaced("book", 2)).await()
    val order = orders.read("17").await()

    assertEquals(1, appended.currentVersion())
    assertEquals(listOf(OrderPlaced("book", 2)), order.payloads())
  }
}
