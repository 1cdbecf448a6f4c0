// SPDX-License-Identifier: Apache-2.0
package com.example

import com.example.Failures.assertFails
import com.fasterxml.jackson.databind.annotation.JsonDeserialize
import com.typesafe.config.ConfigFactory
import io.holdfast.serialization.{EventSerializer, Jackson3EventSerializer, JsonEventSerializer}
import org.apache.pekko.actor.ActorSystem
import org.junit.jupiter.api.Assertions.{assertEquals, assertThrows, assertTrue}
import org.junit.jupiter.api.Test
import play.api.inject.guice.GuiceApplicationBuilder

final case class Seated(guests: Map[Int, String])

final case class Priced(cents: Option[Long])

final case class Refunded(
    @JsonDeserialize(contentAs = classOf[java.lang.Long])
    @tools.jackson.databind.annotation.JsonDeserialize(contentAs = classOf[java.lang.Long])
    cents: Option[Long])

case object Cancelled

object Show {
  case object Ended

  final case class Planned(price: BigDecimal, note: Option[String], sales: Vector[Sold], rows: Map[String, Seq[Int]]) {
    val count: Int = sales.size
    @transient lazy val guests: Seq[String] = sales.map(_.guest)
  }
}

object Failures {
  def assertFails(text: String)(action: => Any): Unit = {
    val failure: Throwable = assertThrows(classOf[Exception], () => action)
    val causes = Iterator.iterate(failure)(_.getCause).takeWhile(_ != null).mkString("\n")
    assertTrue(causes.contains(text), causes)
  }
}

class PayloadsTest {
  private def both(payload: AnyRef): Seq[EventSerializer] = Seq(
    JsonEventSerializer.lossless().register("T", payload.getClass).build(),
    Jackson3EventSerializer.lossless().register("T", payload.getClass).build())

  private def assertKept(payload: AnyRef): Unit =
    for (writer <- both(payload); reader <- both(payload))
      assertEquals(payload, reader.deserialize("T", writer.serialize("T", payload)).get(0).payload)

  @Test
  def keepsCaseClasses(): Unit = {
    assertKept(Show.Planned(BigDecimal("1.10"), None, Vector(Sold(7, "Ann")), Map("a" -> Vector(1, 2))))
    assertKept(Refunded(Some(5)))
  }

  @Test
  def keepsCaseObjects(): Unit = Seq(Cancelled, Show.Ended).foreach(assertKept)

  @Test
  def leavesJavasCollectionsAsTheyWere(): Unit =
    assertKept(new java.util.HashMap(java.util.Map.of("a", java.util.List.of(java.util.Map.of("b", "c")))))

  @Test
  def namesTheAnnotationForErasedPrimitives(): Unit =
    for (payload <- Seq(Seated(Map(7 -> "Ann")), Priced(Some(5))); serializer <- both(payload))
      assertFails("@JsonDeserialize(keyAs")(serializer.serialize("T", payload))
}

/** The POM runs it with the module that Play brings without the BOM, and without Jackson 3. */
class WithOldModule {
  @Test
  def playNamesTheBom(): Unit = assertFails("holdfast-bom")(GuiceApplicationBuilder().build())

  @Test
  def aClusterNodeNamesTheBom(): Unit = {
    val settings = """pekko { actor.provider = cluster, remote.artery.canonical { hostname = "127.0.0.1", port = 0 } }"""
    assertFails("holdfast-bom")(ActorSystem("node", ConfigFactory.parseString(settings)))
  }

  @Test
  def onlyScalasClassesAreRefused(): Unit = {
    assertEquals("[]", JsonEventSerializer.of().serialize("T", java.util.List.of()).bytes.utf8String)
    assertFails("jackson-module-scala")(JsonEventSerializer.of(classOf[Sold]))
    assertFails("jackson-module-scala")(JsonEventSerializer.of().serialize("T", Sold(7, "Ann")))
  }
}
