// SPDX-License-Identifier: Apache-2.0
package com.example

import com.example.Failures.assertFails
import io.holdfast.eventstore.Blocking.await
import io.holdfast.eventstore._
import java.time.Duration
import org.awaitility.Awaitility
import org.junit.jupiter.api.Assertions.{assertEquals, assertThrows}
import org.junit.jupiter.api.{AfterAll, Test, TestInstance}
import play.api.inject.guice.GuiceApplicationBuilder
import scala.jdk.FutureConverters._

final case class Invited(guests: Set[String], order: Seq[String])

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceTest {
  private val node =
    SingleNode.start(sys.props("cassandra"), sys.props("keyspace"), classOf[Sold], classOf[Hall], classOf[Invited])
  private val store = node.store

  @AfterAll
  def stop(): Unit = node.close()

  @Test
  def sellsASeatOnce(): Unit = {
    await(Seats.service(store).handle("1", Sell(7, "Ann")))
    await(Seats.service(store).handle("1", Sell(8, "Bo")))

    def snapshot = await(store.readSnapshot(await(store.getStreamInfo("Hall|1")), "hall", 1))
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(() => snapshot.isPresent)
    assertEquals(Hall(Map(7 -> "Ann", 8 -> "Bo")), snapshot.get.state)
    assertFails("the seat is sold")(await(Seats.service(store).handle("1", Sell(7, "Cy"))))
  }

  @Test
  def savesNoSnapshotWhoseKeysWouldChange(): Unit = {
    val seated = EventStore.of(node.system, classOf[Seated])
    val snapshot = new StreamSnapshot("Hall|2", "hall", 1, 1, 1, Seated(Map(7 -> "Ann")))
    assertFails("@JsonDeserialize(keyAs")(await(seated.saveSnapshot(snapshot)))
  }

  @Test
  def recognizesARetryWhoseSetHasAnotherOrder(): Unit = {
    val parties = store.streams("Party", classOf[Invited])
    def append(event: Invited) =
      await(parties.append("1", ExpectedVersion.noStream(), NewEvent.of(event).withId("id"))).currentVersion

    assertEquals(1L, append(Invited(Set("a", "b"), Seq("a", "b"))))
    assertEquals(1L, append(Invited(Set("b", "a"), Seq("a", "b"))))
    assertThrows(classOf[ConcurrencyException], () => append(Invited(Set("a", "b"), Seq("b", "a"))))
  }

  @Test
  def playStarts(): Unit = {
    val application = GuiceApplicationBuilder().build()
    try assertEquals("application", application.actorSystem.name)
    finally await(application.stop().asJava)
  }
}
