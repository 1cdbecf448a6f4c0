// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.serialization.SerializedObject;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class EventHeaderTest {
  private static final UUID WRITER = UUID.fromString("8f3c0000-e7a1-11f0-8000-0123456789ab");
  private static final EventChecksums CHECKSUMS = new EventChecksums(-2, 3);

  private static void assertSurvives(EventHeader header) {
    assertThat(EventHeader.decode(header.encode())).isEqualTo(header);
  }

  @Test
  void readsWhatItWrote() {
    assertSurvives(EventHeader.ofFiller(new EventHeader.Place(7, 300, WRITER, 9), null));
    assertSurvives(
        new EventHeader(
            Long.MAX_VALUE - 1,
            Long.MAX_VALUE,
            WRITER,
            1,
            -1,
            "f6a7e2de",
            "ü\uD83D\uDE00\u0000",
            Set.of("red", "blue", "größer"),
            new EventHeader.Serializer(-5, "m"),
            new SerializedObject(Integer.MIN_VALUE, "", ByteString.fromArray(new byte[] {1, -128})),
            0x3f,
            null,
            CHECKSUMS,
            new SizeBound(Long.MAX_VALUE - 300, Long.MAX_VALUE, 70_000)));
  }

  @Test
  void readsTextsOfEveryLength() {
    for (int length : new int[] {0, 1, 127, 128, 16_383, 16_384, 70_000}) {
      assertSurvives(
          new EventHeader(
              1,
              1,
              WRITER,
              1,
              1,
              "",
              "é".repeat(length / 2) + "e".repeat(length % 2),
              Set.of(),
              null,
              null,
              1,
              null,
              CHECKSUMS,
              SizeBound.NONE));
    }
  }

  @Test
  void namesTheTransactionOfItsBatch() {
    UUID transaction = UUID.fromString("b5f0a3f2-6a0e-4a52-9d5f-7f3f6c1d2e4b");
    EventHeader.Place single = new EventHeader.Place(7, 300, WRITER, 9);
    EventHeader.Place part = new EventHeader.Place(7, 300, WRITER, 9, transaction, SizeBound.NONE);
    assertSurvives(EventHeader.ofFiller(part, null));
    assertThat(EventHeader.ofFiller(part, null).encode().remaining())
        .as("only parts of transactions are longer")
        .isEqualTo(EventHeader.ofFiller(single, null).encode().remaining() + 17);
  }

  @Test
  void noticesEachChangedBitAndCutChecksums() {
    for (UUID transaction : Arrays.asList(null, WRITER)) {
      EventHeader header =
          EventHeader.ofFiller(
              new EventHeader.Place(7, 300, WRITER, 9, transaction, SizeBound.NONE), CHECKSUMS);
      assertSurvives(header);
      int size = header.encode().remaining();
      for (int bit = 0; bit < 8 * size; bit++) {
        ByteBuffer changed = header.encode();
        changed.put(bit / 8, (byte) (changed.get(bit / 8) ^ (1 << (bit % 8))));
        assertThatIllegalStateException()
            .as("bit %d", bit)
            .isThrownBy(() -> EventHeader.decode(changed));
      }
      for (int cut = 1; cut < 12; cut++) {
        ByteBuffer shorter = header.encode().limit(size - cut);
        assertThatIllegalStateException().isThrownBy(() -> EventHeader.decode(shorter));
      }
    }
  }

  /** Earlier builds stop reading after the transaction, or at a 0 in its place. */
  @Test
  void appendsItsChecksumsToWhatEarlierBuildsRead() {
    for (UUID transaction : Arrays.asList(null, WRITER)) {
      EventHeader.Place place =
          new EventHeader.Place(7, 300, WRITER, 9, transaction, SizeBound.NONE);
      ByteBuffer earlier = EventHeader.ofFiller(place, null).encode();
      ByteBuffer checked = EventHeader.ofFiller(place, CHECKSUMS).encode();
      assertThat(checked.slice(0, earlier.limit())).isEqualTo(earlier);
      if (transaction == null) {
        assertThat(checked.get(earlier.limit())).isZero();
      }
    }
  }

  @Test
  void appendsTheSizesToWhatEarlierBuildsReadAndIgnoresCutOnes() {
    EventHeader plain = EventHeader.ofFiller(new EventHeader.Place(7, 300, WRITER, 9), CHECKSUMS);
    EventHeader sized =
        EventHeader.ofFiller(
            new EventHeader.Place(7, 300, WRITER, 9, null, new SizeBound(1, 300, 400)), CHECKSUMS);
    assertSurvives(sized);
    int size = plain.encode().remaining();
    assertThat(sized.encode().limit(size)).isEqualTo(plain.encode());
    for (int kept = size; kept < sized.encode().remaining(); kept++) {
      assertThat(EventHeader.decode(sized.encode().limit(kept))).isEqualTo(plain);
    }
  }

  @Test
  void ignoresWhatFollows() {
    EventHeader header = EventHeader.ofFiller(new EventHeader.Place(7, 300, WRITER, 9), CHECKSUMS);
    ByteBuffer encoded = header.encode();
    ByteBuffer longer = ByteBuffer.allocate(encoded.remaining() + 3).put(encoded);
    assertThat(EventHeader.decode(longer.rewind())).isEqualTo(header);
  }

  @Test
  void readsHeadersThatSayNothingOfBatchAndColumns() {
    EventHeader header = EventHeader.ofFiller(new EventHeader.Place(7, 8, WRITER, 9), null);
    ByteBuffer encoded = header.encode();
    EventHeader former = EventHeader.decode(encoded.limit(encoded.limit() - 2));
    assertThat(former.batchFirstSequenceNr()).isEqualTo(7);
    assertThat(former.batchLastSequenceNr()).isEqualTo(EventHeader.UNKNOWN);
    assertThat(former.columns()).isEqualTo(EventHeader.UNKNOWN);
  }

  @Test
  void refusesAnotherForm() {
    ByteBuffer encoded =
        EventHeader.ofFiller(new EventHeader.Place(7, 300, WRITER, 9), null).encode();
    assertThatIllegalStateException()
        .isThrownBy(() -> EventHeader.decode(encoded.put(0, (byte) 2)))
        .withMessageContaining("form 2")
        .withMessageContaining("form 1");
  }
}
