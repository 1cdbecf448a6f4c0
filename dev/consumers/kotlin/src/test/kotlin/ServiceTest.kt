// SPDX-License-Identifier: Apache-2.0
package com.example

import io.holdfast.eventstore.Blocking.await
import io.holdfast.eventstore.SingleNode
import io.holdfast.eventstore.WriteStatus
import io.holdfast.eventstore.decider.CommandRefusedException
import io.holdfast.eventstore.decider.CommandResult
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
      val refusal = assertThrows<CommandRefusedException> { await(accounts(store).handle("1", Close)) }
      assertEquals("the account is closed", refusal.message)
      assertEquals(WriteStatus.NOT_STORED, await(accounts(store).tryHandle("1", Close)).writeStatus())
    }
  }

  @Test
  fun aTransferTakesEffectOnceOrIsRefused() {
    SingleNode.start(getProperty("cassandra"), getProperty("keyspace"), AccountEvent::class.java, Account::class.java).use {
      // Each call has a new service, which remembers no id.
      fun transfer(id: String): String {
        val accounts = accounts(it.store())
        val commands = accounts.command("2", Deposit(-300)).and(accounts.command("3", Deposit(300)))
        return when (val result = await(commands.withId(id).tryCommit())) {
          is CommandResult.Accepted -> listOf("2", "3").map { account -> result.decided().decided(accounts, account).state() }.toString()
          is CommandResult.Refused -> "missing ${(result.reason() as Overdrawn).missing}"
        }
      }
      repeat(2) { _ -> assertEquals(1, await(accounts(it.store()).handleOnce("2", "opening", Deposit(500))).version()) }

      repeat(2) { _ -> assertEquals(listOf(Open(200), Open(300)).toString(), transfer("first")) }
      assertEquals("missing 100", transfer("second"))
      assertEquals(Open(300), await(accounts(it.store()).load("3")).state())
    }
  }
}
