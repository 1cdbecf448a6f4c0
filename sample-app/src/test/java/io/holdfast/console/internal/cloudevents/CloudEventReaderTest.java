// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import static io.holdfast.console.internal.cloudevents.Logs.gzip;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.NewEvent;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sample")
class CloudEventReaderTest {
  private static final EventLimits LIMITS = new EventLimits(100, 100_000, 100, 100_000);
  private static final String A = event("a", "shop", "1");
  private static final String B = event("b", "shop", "2");

  private static String event(String stream, String source, String id) {
    return """
    {"specversion":"1.0","id":"%s","source":"%s","subject":"%s","type":"T","data":[{"t":"ü🚀}\\"]"}]}\
    """
        .formatted(id, source, stream);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** The stream of each event, and the place and the reason of each broken entry. */
  private static List<String> read(byte[] log) throws IOException {
    return Logs.read(log, LIMITS).stream()
        .map(entry ->
            entry instanceof LogEntry.Broken broken
                ? broken.place() + ": " + broken.reason()
                : ((LogEntry.Event) entry).streamId())
        .toList();
  }

  private static List<NewEvent<JsonNode>> events(byte[] log) throws IOException {
    return Logs.read(log, LIMITS).stream().map(entry -> ((LogEntry.Event) entry).event()).toList();
  }

  private static String pretty(String json) throws IOException {
    return Json.MAPPER.readTree(json).toPrettyString();
  }

  private static void assertRefused(byte[] log, String reason) {
    assertThatThrownBy(() -> read(log))
        .isInstanceOf(UnreadableLogException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void readsTheSameEventsFromEveryLayoutEncodingAndCompression() throws IOException {
    List<NewEvent<JsonNode>> expected = events(bytes(A + "\n" + B));
    assertThat(expected).hasSize(2);
    String array = "[" + A + "," + B + "]";
    for (String text :
        List.of(
            "\ufeff\r\n" + A + "\r\n \r\n\ufeff" + B + "\r\n",
            A + "\r" + B,
            A + B,
            array,
            "[" + A + "]\n[]\n[\n" + B + ",\n]",
            "\ufeff[" + A + "]\r\n\ufeff" + pretty("[" + B + "]"),
            pretty(array),
            pretty(A) + "\n" + pretty(B),
            array.replace("{", "\n{"))) {
      for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
        byte[] log = text.getBytes(Charset.forName(charset));
        assertThat(events(log)).as("%s in %s", text, charset).isEqualTo(expected);
        byte[] members =
            gzip(Arrays.copyOf(log, 51), new byte[0], Arrays.copyOfRange(log, 51, log.length));
        assertThat(events(members)).isEqualTo(expected);
      }
    }
    assertThat(read(bytes("[ ]"))).isEmpty();
  }

  @Test
  void readsABatchThatIsLargerThanItsBuffers() throws IOException {
    ArrayNode batch = Json.MAPPER.createArrayNode();
    RandomCloudEvents random = new RandomCloudEvents(1);
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 500; i++) {
      lines.append(batch.add(random.next("a", "e" + i)).get(i)).append('\n');
    }
    assertThat(events(batch.toPrettyString().getBytes(Charset.forName("UTF-16"))))
        .hasSize(500)
        .isEqualTo(events(bytes(lines.toString())));
  }

  @Test
  void findsTheLinesAroundOneThatIsCutOffAnywhere() throws IOException {
    String whole = event("x", "shop", "3");
    for (int length = 1; length < whole.length(); length++) {
      String cut = whole.substring(0, length);
      List<String> entries = read(bytes(A + "\n" + cut + "\n" + B));
      assertThat(entries).as(cut).hasSize(3).startsWith("a").endsWith("b");
      assertThat(entries.get(1)).startsWith("line 2: no JSON");
      entries = read(bytes(cut + "\n" + A + "\n" + B));
      assertThat(entries).as(cut).hasSize(3).endsWith("a", "b");
      assertThat(entries.getFirst()).startsWith("line 1: no JSON");
    }
  }

  @Test
  void findsTheLinesAroundOneThatBeginsWithItsArray() throws IOException {
    String torn = "[{\"sku\":\"x\"},{\"sku\":\"y\"}]}}";
    for (List<String> lines : List.of(List.of(torn, A, B), List.of(A, torn, B))) {
      assertThat(read(bytes(String.join("\n", lines))))
          .filteredOn(entry -> !entry.startsWith("line " + (lines.indexOf(torn) + 1)))
          .containsExactly("a", "b");
    }
  }

  @Test
  void refusesBrokenJsonInOtherLayoutsThanLines() throws IOException {
    assertRefused(bytes("[" + A + ",\n" + B), "line 2: Unexpected end-of-input");
    assertRefused(bytes("[" + A + ",\nnull," + B + "]"), "line 2: no JSON object");
    assertRefused(bytes("[" + A + ",\n[" + B + "]]"), "line 2: no JSON object");
    assertRefused(bytes(pretty(A).replace("\"shop\"", "shop") + B), "line 4: Unrecognized token");
    assertRefused(bytes(pretty(A) + "\n{x}\n" + B), "line 11: Unexpected character ('x'");
    assertRefused(bytes("[" + A.replace("ü", "x".repeat(3 << 20)) + "]"), "most for one event");
  }

  @Test
  void namesTheLineOfInvalidBytes() throws IOException {
    String broken = "line 2: " + LogText.INVALID_REASON;
    String lines = String.join("\n", A, event("x#", "shop", "3"), B).replace("ü🚀", "");
    // Jackson would read the second bytes as '/'.
    for (String invalid : List.of("ü", "\300\257", "\355\240\200")) {
      assertThat(read(lines.replace("#", invalid).getBytes(ISO_8859_1)))
          .containsExactly("a", broken, "b");
    }
    assertRefused(
        ("[" + lines.replace("\n", ",\n").replace('#', 'ü') + "]").getBytes(ISO_8859_1), broken);

    byte[] utf16 = lines.getBytes(UTF_16BE);
    assertThat(read(Arrays.copyOf(utf16, utf16.length + 1)))
        .containsExactly("a", "x#", "line 3: " + LogText.INVALID_REASON);
    utf16[2 * lines.indexOf('#')] = (byte) 0xdc; // half of a surrogate pair
    assertThat(read(utf16)).containsExactly("a", broken, "b");
    assertThat(read(bytes(lines.replace('#', '\ufffd')))).containsExactly("a", "x\ufffd", "b");
  }

  @Test
  void namesThePlaceAndTheCauseOfWhatIsBroken() throws IOException {
    assertThat(read(bytes("[" + A + ",{}," + B + "]")))
        .containsExactly("a", "line 1, object 2: no CloudEvent: 'specversion' is missing", "b");
    assertThat(read(bytes(A + "\r[INFO]\r\n\n17\n" + B)))
        .map(entry -> entry.replaceFirst(": Unrec.*", ""))
        .containsExactly("a", "line 2: no JSON", "line 4: no JSON object", "b");
    assertThat(read(bytes("// mine\r\n" + A + "\r\n```")))
        .containsExactly(
            "line 1: no JSON, but a comment; remove the line",
            "a",
            "line 3: no JSON, but a code fence of Markdown; remove the line");
    assertThat(read(bytes(A + ",\"userid\":\"ada\"}\n" + B))).hasSize(2).doesNotContain("a");
    assertThat(read(bytes("{\"events\":[" + A + "]}")).get(0)).contains("member 'events'");
    assertThat(read(bytes(A.replace("ü", "x".repeat(3 << 20)) + "\n" + B)))
        .hasSize(2)
        .endsWith("b")
        .first()
        .asString()
        .contains("the most for one event");
  }

  @Test
  void findsNoEventsInOtherFormats() throws IOException {
    for (String format : List.of("id,type\n1,T\n", "<log/>", "PK\003\004", "\3757zXZ\0")) {
      byte[] file = format.getBytes(ISO_8859_1);
      assertThat(read(file)).isEqualTo(read(gzip(file))).allMatch(entry -> entry.contains("JSON"));
      assertThat(read(file).getFirst()).startsWith("line 1: ");
    }
    assertRefused(bytes("\ufeff \n"), "has no events");
  }

  @Test
  void refusesGzipThatIsCutOffOrDamaged() throws IOException {
    byte[] log = gzip(bytes(A + "\n"), bytes(B));
    int firstMember = gzip(bytes(A + "\n")).length;
    for (int length = 2; length < log.length; length++) {
      if (length != firstMember) {
        assertRefused(Arrays.copyOf(log, length), "cut off");
      }
    }
    byte[] header = log.clone();
    header[firstMember]++;
    assertRefused(header, "damaged");
    log[log.length - 5]++;
    assertRefused(log, "damaged");
  }

  @Test
  void refusesLogsThatAreTooLongOrEndless() {
    CloudEventReader.Options small = new CloudEventReader.Options(LIMITS, 10, null, "");
    assertThatThrownBy(() -> Logs.read(bytes(A), small))
        .isInstanceOf(UnreadableLogException.TooLong.class);
    assertRefused(bytes("\n".repeat(19 << 20)), "blank space");
    assertRefused(bytes("{\"" + "x".repeat(19 << 20)), "without an end");
  }

  @Test
  void putsEventsWithoutASubjectIntoTheDefaultStream() throws IOException {
    byte[] log = bytes(A.replace("\"a\"", "null") + B + event("", "shop", "3"));

    assertThat(read(log).get(0)).contains("no 'subject'", "--option");
    assertThat(Logs.read(log, new CloudEventReader.Options(LIMITS, 1_000, "rest", "")))
        .extracting(entry -> ((LogEntry.Event) entry).streamId())
        .containsExactly("rest", "b", "rest");
  }

  @Test
  void identifiesEventsByStreamSourceAndId() throws IOException {
    String billing = event("a", "billing", "1");
    String log = String.join("\n", A, event("b", "shop", "1"), billing);

    List<NewEvent<JsonNode>> events = events(bytes(log));

    assertThat(events.get(1).id()).isEqualTo("1");
    assertThat(events.get(2).id()).isNotEqualTo("1");
    assertThat(events.get(2).metadata().entries()).containsEntry(CloudEventWriter.ID, "1");
    assertThat(read(bytes(String.join("\n", log, billing, A))))
        .endsWith(
            "line 4: a duplicate: line 3 has the same 'source' and 'id' in the same stream",
            "line 5: a duplicate: line 1 has the same 'source' and 'id' in the same stream");
  }

  @Test
  @Tag("slow")
  void remembersMoreIdsThanTheHeapHolds() throws IOException {
    try (SeenIds ids = new SeenIds()) {
      int taken = 0;
      for (int i = 1; i <= 200_000; i++) {
        taken += ids.add("a", "shop", "e" + i, new Place(i, 2)).hasId() ? 1 : 0;
      }
      assertThat(taken).isZero();
      assertThat(ids.add("a", "shop", "e7", new Place(1, 1)).duplicateOf())
          .isEqualTo(new Place(7, 2));
    }
  }
}
