// SPDX-License-Identifier: Apache-2.0
package com.example

import io.holdfast.eventstore.Blocking.await
import io.holdfast.eventstore.SingleNode
import java.lang.System.getProperty
import java.time.Duration
import org.awaitility.Awaitility
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertSame
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

class ServiceTest {
  @Test
  fun aClosedAccountStaysClosed() {
    SingleNode.start(getProperty("cassandra"), getProperty("keyspace"), AccountEvent::class.java, Account::class.java).use {
      val store = it.store()
      await(accounts(store).handle("1", Deposit(500)))
      await(accounts(store).handle("1", Close))

      fun snapshot() = await(store.readSnapshot(await(store.getStreamInfo("Account|1")), "account", 1))
      Awaitility.await().atMost(Duration.ofMinutes(2)).until { snapshot().isPresent }
      assertSame(Closed, snapshot().get().state())
      assertSame(AccountClosed, await(store.readLastEvent("Account|1")).get().payload())
      val refusal = assertThrows<IllegalStateException> { await(accounts(store).handle("1", Close)) }
      assertEquals("the account is closed", refusal.message)
    }
  }
}
