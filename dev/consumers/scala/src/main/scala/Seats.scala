// SPDX-License-Identifier: Apache-2.0
package com.example

import com.fasterxml.jackson.databind.annotation.JsonDeserialize
import io.holdfast.eventstore.EventStore
import io.holdfast.eventstore.decider.{CommandRefusedException, CommandService, StatePolicy, StateSnapshots, StreamDecider}

final case class Sell(seat: Int, guest: String)

final case class Sold(seat: Int, guest: String)

final case class Hall(@JsonDeserialize(keyAs = classOf[java.lang.Integer]) guests: Map[Int, String])

object Seats extends StreamDecider[Sell, Hall, Sold] {
  override def initialState(): Hall = Hall(Map.empty)

  override def statePolicy(): StatePolicy[Hall] = StatePolicy.immutable()

  override def decide(sell: Sell, hall: Hall): java.util.List[Sold] = {
    if (hall.guests.contains(sell.seat)) throw new CommandRefusedException("the seat is sold")
    java.util.List.of(Sold(sell.seat, sell.guest))
  }

  override def evolve(hall: Hall, sold: Sold): Hall = Hall(hall.guests + (sold.seat -> sold.guest))

  def service(store: EventStore): CommandService[Sell, Hall, Sold] =
    CommandService
      .of(store.streams("Hall", classOf[Sold]), this)
      .withSnapshots(StateSnapshots.of("hall", 1, classOf[Hall]).withInterval(2))
}
