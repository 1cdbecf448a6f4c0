// SPDX-License-Identifier: Apache-2.0
package com.example

import com.fasterxml.jackson.annotation.JsonTypeInfo
import com.fasterxml.jackson.module.kotlin.kotlinModule
import io.holdfast.serialization.EventSerializer
import io.holdfast.serialization.Jackson3EventSerializer
import io.holdfast.serialization.JsonEventSerializer
import io.holdfast.serialization.SerializedPayload
import org.apache.pekko.util.ByteString
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertSame
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.DynamicTest.dynamicTest
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestFactory
import org.junit.jupiter.api.assertThrows

data class Cart(val items: List<String>) {
  val distinct get() = items.distinct()
}

data class Sorted(val items: List<String>) {
  val inOrder by lazy { items.sorted() }
}

@JvmInline value class Sku(val text: String)

data class Tagged(val sku: Sku, val eTag: String, val isNew: Boolean, val seats: Map<Int, Long?>)

@JsonTypeInfo(use = JsonTypeInfo.Id.NAME) sealed interface Method

object Cash : Method

data object Voucher : Method

data class Paid(val methods: List<Method>)

data class Switched(var isActive: Boolean = false, var xOffset: Int = 0)

data class Counted(var name: String, var count: Int) {
  constructor() : this("nobody", 1)
}

private fun two(type: Class<*>) = JsonEventSerializer.lossless().register("T", type)

private fun three(type: Class<*>) = Jackson3EventSerializer.lossless().register("T", type)

private fun EventSerializer.write(payload: Any) = serialize("T", payload).bytes().utf8String()

private fun EventSerializer.read(json: String) =
  deserialize("T", SerializedPayload(SerializedPayload.JSON, ByteString.fromString(json)))[0].payload()

private fun assertRead(expected: Any, json: String) {
  assertEquals(expected, two(expected.javaClass).build().read(json))
  assertEquals(expected, three(expected.javaClass).build().read(json))
}

class PayloadsTest {
  @TestFactory
  fun bothSerializersKeep() =
    listOf(
        Closed,
        Cart(listOf()),
        Cart(listOf("a", "a")),
        Cart(listOf("a", "b", "a")),
        Sorted(listOf("b", "a")),
        Tagged(Sku("s"), "e", true, mapOf(7 to 1L, 8 to null)),
        Paid(listOf(Cash, Voucher)),
        Switched(true, 3),
      )
      .map {
        dynamicTest("$it") {
          val json = two(it.javaClass).build().write(it)
          assertEquals(json, three(it.javaClass).build().write(it))
          assertRead(it, json)
        }
      }

  @Test
  fun aMissingValueHasItsDefault() = assertRead(Deposited(5), """{"cents":5}""")

  @Test
  fun eventsThatWereStoredWithoutTheModuleKeepTheirMeaning() {
    val json = two(Switched::class.java).withoutDetectedModules().build().write(Switched(true, 3))
    assertTrue(""""active":true""" in json, json)
    assertRead(Switched(true, 3), json)
    assertRead(Counted("Ann", 1), """{"name":"Ann"}""")
  }

  @Test
  fun theApplicationsOwnModuleKeepsObjectsAndComputedLists() {
    assertSame(Closed, two(Closed.javaClass).module(kotlinModule()).build().read("{}"))
    val carts = two(Cart::class.java).module(kotlinModule()).build()
    assertEquals(Cart(listOf("a")), carts.read(carts.write(Cart(listOf("a")))))
  }
}

/** The POM runs it with another class path. */
class WithoutModules {
  @Test
  fun theErrorNamesTheModule() {
    val ofTwo = assertThrows<IllegalArgumentException> { two(Deposited::class.java).build() }
    assertTrue("com.fasterxml.jackson.module:jackson-module-kotlin" in "$ofTwo", "$ofTwo")
    val ofThree = assertThrows<IllegalArgumentException> { three(Deposited::class.java).build() }
    assertTrue("tools.jackson.module:jackson-module-kotlin" in "$ofThree", "$ofThree")
  }
}
