// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.FeedOffsetSerializer;
import io.holdfast.feed.ForeignOffsetException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FeedPositionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "4:1.9,3.17@3.2.12@w1.8.0@w2.5.1@p2 4:1.9,3.17@3.2.12@p2",
        "2:1.9@s61.3@w1.8.0@p2 2:1.9@s61.3@p2",
        "slices:0-511:2:1.9@w1.8.0@@512-1023:2:1.3 slices:0-511:2:1.9@@512-1023:2:1.3",
        "2:1.9@1.0.3 2:1.9@1.0.3"
      })
  void hasAFormThatAwaitsNoEntry(String offset, String without) {
    assertThat(FeedPosition.parse(offset).withoutAwaited()).hasToString(without);
  }

  @Test
  void awaitsASplitEventUntilItsLastPartIsUsed() {
    FeedPosition before = FeedPosition.parse("0123456789abcdef:2:1.9@w1.8.0");
    LogPositions awaiting = before.logPositions().orElseThrow();
    FeedPosition after =
        FeedPosition.afterRow("0123456789abcdef", awaiting.awaiting(List.of()), awaiting);
    assertThat(after.afterPart("a", 0)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1",
        "7",
        "2:1.1",
        "4:1.203,3.17",
        "4:1.203,3.17@3.0.12",
        "3001:2.5,7.1,65-3000",
        "9:1-8@3.0.12",
        "2:1.9223372036854775807@1.2147483647.9223372036854775807",
        "0123456789abcdef:1",
        "0123456789012345:4:1.203,3.17@3.0.12",
        "4:1.203,3.17@s",
        "1@s",
        "4:1.203,3.17@w1.202.0@w2.9.3",
        "4:1.203,3.17@3.2.12@w3.17.1@p2",
        "4:1.203@s@w1.202.0",
        "0123456789012345:4:1.203,3.17@s4f726465727c31.12",
        "now",
        "streams-first",
        "since:2026-01-31T12:00:00.123Z"
      })
  void isItsText(String text) {
    FeedOffset offset = FeedOffset.parse(text);
    assertThat(offset).hasToString(text).isEqualTo(FeedOffset.parse(text));
    assertThat(offset).hasSameHashCodeAs(FeedOffset.parse(text));
    FeedOffsetSerializer serializer = new FeedOffsetSerializer();
    assertThat(serializer.fromBinary(serializer.toBinary(offset), serializer.manifest(offset)))
        .isEqualTo(offset);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "-1",
        "x",
        "1:",
        "2:1",
        "2:1.0",
        "2:1.2.3",
        "2:1.1,",
        "2:1.1,1.2",
        "2:2.1",
        "2:1.1@",
        "2:1.1@1",
        "2:1.1@1.0",
        "2:1.1@1.0.1.1",
        "2:1.1@1.-1.1",
        "3:1.1@2.0.1",
        "2:1.5@w",
        "2:1.5@w1.4",
        "2:1.5@w1.6.0",
        "2:1.5@w2.1.0",
        "2:1.5@w1.4.-1",
        "9:3-2",
        "9:3-9",
        "9:3-4-5",
        "9:3-5,5.2",
        "9:0-5",
        "9:1-3@4.0.1",
        "2:1.99999999999999999999",
        "2@s61",
        "2@s61.0",
        "2@s61.1.1",
        "2@s.1",
        "2@s6.1",
        "2@s4F.1",
        "2@sff.1",
        "2@s61.1@1.0.1",
        "2@t61.1",
        "@s",
        "since:",
        "since:yesterday",
        "0123456789abcdef:",
        "0123456789abcdef:now",
        "0123456789ABCDEF:1",
        "123456789abcdef:1",
        "NOW"
      })
  void refusesOtherTexts(String text) {
    assertThatThrownBy(() -> FeedOffset.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'" + text + "' is no offset of the feed");
  }

  @Test
  void refusesLongTextsBriefly() {
    assertThatThrownBy(() -> FeedOffset.parse("x".repeat(100_000)))
        .satisfies(failure -> assertThat(failure.getMessage()).hasSizeLessThan(400));
  }

  @Test
  void refusesOtherManifests() {
    FeedOffsetSerializer serializer = new FeedOffsetSerializer();
    assertThatThrownBy(() -> serializer.fromBinary(new byte[0], "p"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'p'");
  }

  @Test
  void saysWhereToBegin() {
    assertThat(FeedOffset.beginning()).hasToString("1");
    assertThat(FeedOffset.now()).isNotEqualTo(FeedOffset.beginning());
    assertThat(FeedPosition.atTime(Instant.EPOCH).time()).contains(Instant.EPOCH);
    assertThat(FeedPosition.NOW.logPositions()).isEmpty();
    assertThat(FeedPosition.BEGINNING.positionInSingleLog()).hasValue(1);
    assertThat(FeedPosition.inSingleLog(5).positionInSingleLog()).hasValue(5);
    assertThat(FeedPosition.NOW.positionInSingleLog()).isEmpty();
    assertThat(FeedPosition.STREAMS_FIRST.positionInSingleLog()).hasValue(1);
    assertThat(FeedPosition.STREAMS_FIRST.isKnown()).isFalse();
    assertThat(FeedOffset.streamsFirst()).isNotEqualTo(FeedOffset.now());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "1; 7; 7:1.7,3-4@s61.2", // it begins earlier
        "1; 1; 7:1.1,3-4@s61.2",
        "1; 300; 7:1.203,3-4@s61.2", // this row is read anyway
        "2; 7; 7:1.203,2.7,3-4@s61.2", // it was finished
        "2; 1; 7:1.203,2-4@s61.2",
        "2; 50; 7:1.203,3-4@s61.2", // it has no such row
        "3; 7; 7:1.203,3-4@s61.2", // it is read from its first row on
        "7; 7; 7:1.203,3-4@s61.2"
      })
  void readsALogFromAnEarlierRow(long writer, long position, String expected) {
    LogPositions positions = FeedPosition.parse("7:1.203,3-4@s61.2").logPositions().orElseThrow();
    assertThat(FeedPosition.of(positions.withLogFrom(writer, position, 50)))
        .isEqualTo(FeedPosition.parse(expected));
  }

  @Test
  void standsForItsPlace() {
    LogPositions logPositions =
        LogPositions.of(4, new TreeMap<>(Map.of(1L, 203L, 3L, 17L)))
            .at(new PositionInRow(3, 0, 12));
    assertThat(FeedPosition.of(logPositions)).hasToString("4:1.203,3.17@3.0.12");
    assertThat(FeedPosition.parse("4:1.203,3.17@3.0.12").logPositions()).contains(logPositions);
  }

  @Test
  void isOfOneStore() {
    FeedPosition position = FeedPosition.parse("4:1.203");
    FeedPosition here = position.in("0123456789abcdef");
    assertThat(here).hasToString("0123456789abcdef:4:1.203").isNotEqualTo(position);
    assertThat(here.checkedFor("0123456789abcdef")).isSameAs(here);
    assertThat(position.checkedFor("0123456789abcdef")).isSameAs(position);
    assertThatThrownBy(() -> here.checkedFor("fedcba9876543210"))
        .isInstanceOfSatisfying(
            ForeignOffsetException.class, refused -> assertThat(refused.offset()).isEqualTo(here))
        .hasMessageContainingAll("0123456789abcdef:4:1.203", "fedcba9876543210");
  }

  /** As earlier builds wrote them. */
  @Test
  void readsNamesOfLogsThatAreNotBegun() {
    assertThat(FeedOffset.parse("6:1.1,2.1,3.1,4.7,5.1@2.0.3"))
        .isEqualTo(FeedOffset.parse("6:1-3,4.7,5.1@2.0.3"))
        .hasToString("6:1-3,4.7,5.1@2.0.3");
  }

  @Test
  void keepsPartsAndMergedRangesInTheText() {
    for (String text :
        List.of(
            "2:1.5@1.0.1@p2",
            "0123456789abcdef:2:1.5@s61.1@p1",
            "slices:0-9:streams-first@@10-1023:0123456789abcdef:2:1.5@1.0.1@p2")) {
      assertThat(FeedOffset.parse(text)).hasToString(text);
    }
    for (String text :
        List.of(
            "2:1.5@p1",
            "2:1.5@s@p1",
            "2:1.5@1.0.1@p0",
            "slices:",
            "slices:0-9:1@@11-20:2",
            "slices:0-1024:1",
            "slices:0-9:slices:0-9:1")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> FeedOffset.parse(text))
          .withMessageContaining(text);
    }
  }

  @Test
  void mergesOnlyRangesThatFitTogether() {
    FeedOffset one = FeedOffset.parse("2:1.5");
    SliceRange low = new SliceRange(0, 9);
    assertThat(FeedOffset.merge(Map.of(low, one, new SliceRange(10, 20), one))).isEqualTo(one);
    for (SliceRange other : List.of(new SliceRange(9, 20), new SliceRange(11, 20))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> FeedOffset.merge(Map.of(low, one, other, one)))
          .withMessageContaining("slices 0 to 9 are followed by");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> FeedOffset.merge(Map.of()));
  }

  @Test
  void namesTheRemedyForAnOffsetOfAnotherJournal() {
    Offset leftover = Offset.timeBasedUUID(UUID.fromString("d2177dd0-eaa2-11de-a572-001b779c76e3"));
    assertThatThrownBy(() -> FeedPosition.convert(leftover))
        .hasMessageContainingAll("TimeBasedUUID", "clearOffset", "SourceProviders.beginningAt");
  }

  @Test
  void theLastPartOfARowOutlivesItOnlyAsALastMatch() {
    FeedPosition after = FeedPosition.afterEventInSingleLog("0123456789abcdef", 7, 5);
    assertThat(after.asLastMatch()).isEqualTo(after);
    assertThat(after.afterPart("a", 1, true).toString()).endsWith("@1.0.5@p2");
    assertThat(after.asLastMatch().afterPart("a", 0).toString()).endsWith("@1.0.5@p1");
    assertThat(after.asLastMatch().afterPart("a", 1, true).toString()).endsWith("@1.0.05@p2");
  }

  @Test
  void onlyTheLastPartOfASplitEventOutlivesItsRow() {
    FeedPosition after = FeedPosition.parse("2:1.7@1.0.05");
    FeedPosition last = after.afterPart("a", 1, true);
    assertThat(after.afterPart("a", 0)).hasToString("2:1.7@1.0.5@p1");
    assertThat(last).hasToString("2:1.7@1.0.05@p2");
    assertThat(last.logPositions().orElseThrow().isLastMatch()).isTrue();
  }

  @Test
  void decidedRowsAreNotAwaited() {
    String text = "3:1.9@w1.8.0@w02.5.3@w002.5.0@w002.5.2@w01.8.1";
    FeedPosition offset = FeedPosition.parse(text);

    assertThat(offset).hasToString(text);
    assertThat(offset.withoutAwaited()).hasToString(text.replace("@w1.8.0", ""));
    assertThat(offset.logPositions().orElseThrow().decided())
        .containsExactly(
            new DecidedRow(new EntryPlace(2, 5, 3), List.of(0, 2)),
            new DecidedRow(new EntryPlace(1, 8, 1), List.of()));
    assertThatThrownBy(() -> FeedPosition.parse("3@w02.5.3@w002.6.0"))
        .hasMessageContaining("is no offset");
  }
}
