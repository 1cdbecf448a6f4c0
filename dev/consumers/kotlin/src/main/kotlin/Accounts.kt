// SPDX-License-Identifier: Apache-2.0
package com.example

import io.holdfast.eventstore.EventStore
import io.holdfast.eventstore.decider.CommandRefusedException
import io.holdfast.eventstore.decider.CommandService
import io.holdfast.eventstore.decider.StatePolicy
import io.holdfast.eventstore.decider.StateSnapshots
import io.holdfast.eventstore.decider.StreamDecider

sealed interface Command

data class Deposit(val cents: Long) : Command

object Close : Command

sealed interface AccountEvent

data class Deposited(val cents: Long, val currency: String = "EUR") : AccountEvent

object AccountClosed : AccountEvent

sealed interface Account

data class Open(val cents: Long) : Account

object Closed : Account

class Overdrawn(val missing: Long) : CommandRefusedException("$missing cents are missing")

object Rules : StreamDecider<Command, Account, AccountEvent> {
  override fun initialState(): Account = Open(0)

  override fun statePolicy(): StatePolicy<Account> = StatePolicy.immutable()

  override fun decide(command: Command, state: Account): List<AccountEvent> {
    if (state == Closed) throw CommandRefusedException("the account is closed")
    if (command is Deposit && state is Open && state.cents + command.cents < 0) {
      throw Overdrawn(-command.cents - state.cents)
    }
    return listOf(if (command is Deposit) Deposited(command.cents) else AccountClosed)
  }

  override fun evolve(state: Account, event: AccountEvent): Account =
    when (event) {
      is Deposited -> Open((state as Open).cents + event.cents)
      AccountClosed -> Closed
    }
}

fun accounts(store: EventStore): CommandService<Command, Account, AccountEvent> =
  CommandService.of(store.streams("Account", AccountEvent::class.java), Rules)
    .withSnapshots(StateSnapshots.of("account", 1, Account::class.java).withInterval(2))
