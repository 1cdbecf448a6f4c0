// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static com.fasterxml.jackson.databind.DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CloudEventWriterTest {
  private static String write(EventMetadata metadata, Set<String> tags) {
    return write(Map.of("amount", 30), metadata, tags);
  }

  private static String write(Object payload, EventMetadata metadata, Set<String> tags) {
    return new CloudEventWriter(new ObjectMapper())
        .write(new StreamDomainEvent<>("e1", "Order|17", "Placed", 3, 0, payload, metadata, tags))
        .toString();
  }

  @Test
  void writesNoDataOfAnErasedEvent() {
    assertThat(write(new ErasedPayload("ann"), EventMetadata.empty(), Set.of()))
        .isEqualTo(
            """
            {"specversion":"1.0","id":"e1","source":"holdfast:Order%7C17/3","subject":"Order|17",\
            "type":"Placed","time":"1970-01-01T00:00:00Z"}\
            """);
  }

  @Test
  void writesMetadataAsAttributes() {
    assertThat(
            write(
                EventMetadata.empty()
                    .withUserId("zoe")
                    .withCorrelationId("c1")
                    .withCausationId("c2")
                    .with("source", "shop")
                    .with("region", 4),
                Set.of("gift", "blue")))
        .isEqualTo(
            """
            {"specversion":"1.0","id":"holdfast:Order%7C17/3/e1","source":"shop",\
            "subject":"Order|17","type":"Placed",\
            "time":"1970-01-01T00:00:00Z","userid":"zoe","correlationid":"c1","causationid":"c2",\
            "region":4,"holdfasttags":"[\\"blue\\",\\"gift\\"]",\
            "holdfastconverted":"unversioned","data":{"amount":30}}\
            """);
  }

  @Test
  void keepsNumbersWithAMapperThatReadsDecimals() {
    ObjectMapper mapper = new ObjectMapper().enable(USE_BIG_DECIMAL_FOR_FLOATS);
    for (Object payload : List.of(List.of(-0.0), mapper.createArrayNode().add(-0.0))) {
      StreamDomainEvent<?> event =
          new StreamDomainEvent<>("e1", "Order|17", "Placed", 3, 0, payload, EventMetadata.empty());
      assertThat(new CloudEventWriter(mapper).write(event).get("data")).hasToString("[-0.0]");
    }
  }

  @Test
  void writesTheIdAndTheTimeThatTheEventCameWith() {
    String time = "2016-12-31T23:59:60.1234567891Z";
    assertThat(
            write(
                EventMetadata.empty().with(CloudEventWriter.ID, "7").with("time", time), Set.of()))
        .contains("\"id\":\"7\"", "\"time\":\"" + time)
        .doesNotContain(CloudEventWriter.METADATA);
  }

  private static JsonNode json(String streamId, long version, Object data, EventMetadata metadata) {
    return new CloudEventWriter(new ObjectMapper())
        .write(new StreamDomainEvent<>("e1", streamId, "Placed", version, 0, data, metadata));
  }

  /** A stream forgets an id when its event is deleted, or old. */
  @Test
  void givesEventsWithOneIdDifferentSourcesOrIds() {
    for (EventMetadata metadata :
        List.of(
            EventMetadata.empty(),
            EventMetadata.empty().with("source", "web"),
            EventMetadata.empty().with("source", "no URI").with("time", null),
            EventMetadata.empty().with("source", "holdfast").with("time", null),
            EventMetadata.empty().with(CloudEventWriter.ID, "7"))) {
      List<String> identities = new ArrayList<>();
      for (String stream : List.of("a", "a/1", "a%2F1", "a b", "a+b", "ä")) {
        for (int version = 1; version <= 2; version++) {
          JsonNode json = json(stream, version, 1, metadata);
          assertThat(json.get("source").asText()).matches("[\\w:/%]+");
          identities.add(json.get("source") + " " + json.get("id"));
        }
      }
      assertThat(identities).as("%s", metadata).doesNotHaveDuplicates();
    }
  }

  @ParameterizedTest
  @ValueSource(
      ints = {0, '\t', '\n', 0x7f, 0x9f, 0xfdd0, 0xfffe, 0xffff, 0x1fffe, 0x10ffff, 0xdead})
  void writesNoForbiddenCharacterIntoAnAttribute(int character) throws Exception {
    String text = "a\\" + Character.toString(character);
    EventMetadata metadata =
        EventMetadata.empty().withUserId(text).with("note", text).with("Other", text);
    ObjectMapper mapper = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    JsonNode json =
        new CloudEventWriter(mapper)
            .write(new StreamDomainEvent<>(text, text, text, 1, 0, 1, metadata, Set.of(text)));

    for (JsonNode value : json) {
      assertThat(value.asText().codePoints().toArray()).doesNotContain(character, '\n');
    }
    assertThat(json.path("holdfastquoted").asText()).isEqualTo("id subject type userid note");
    for (String name : List.of("id", "subject", "type", "userid", "note")) {
      assertThat(mapper.readValue(json.get(name).asText(), String.class)).isEqualTo(text);
    }
    assertThat(mapper.readTree(json.get(CloudEventWriter.TAGS).asText()).get(0).asText())
        .isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "source          | https://[::1]:80/a?b#c            | true",
        "source          | /läden/7                          | false",
        "source          | /shop?ids[]=7                     | false",
        "dataschema      | urn:shop:placed                   | true",
        "dataschema      | schemas/placed                    | false",
        "dataschema      | https://a.example/all#placed      | false",
        "datacontenttype | text/plain;a=b; c=\"d; \\\"e\\\"\" | true",
        "datacontenttype | text                              | false",
        "datacontenttype | text/plain; charset               | false",
        "datacontenttype | text/plain; name=\"ä\"            | false",
        "time            | 2024-03-01t10:00:00z              | true",
        "time            | +12024-03-01T10:00:00Z            | false",
        "time            | 2024-03-01T10:00:00+01:00:30      | false"
      })
  void writesAnAttributeOnlyIfItHasItsType(String name, String value, boolean isValid) {
    JsonNode json = json("a", 1, "text", EventMetadata.empty().with(name, value));

    assertThat(value.equals(json.path(name).asText())).isEqualTo(isValid);
    assertThat(json.has(CloudEventWriter.METADATA)).isEqualTo(!isValid);
  }

  /** {@code OffsetDateTime.toString} leaves them out if they are zero. */
  @Test
  void addsTheSecondsToATime() {
    JsonNode json = json("a", 1, 1, EventMetadata.empty().with("time", "2024-03-01T10:00+01:00"));

    assertThat(json.get("time").asText()).isEqualTo("2024-03-01T10:00:00+01:00");
  }

  @Test
  void writesBytesAndOnlyBytesAsBase64() {
    EventMetadata binary = EventMetadata.empty().with(CloudEventWriter.DATA_BASE64, true);

    assertThat(write(new byte[] {1, 2}, EventMetadata.empty(), Set.of()))
        .endsWith("\"data_base64\":\"AQI=\"}");
    assertThat(write("AQI=", binary, Set.of())).endsWith("\"data_base64\":\"AQI=\"}");
    assertThat(write("AQI", binary, Set.of())).endsWith("\"data\":\"AQI\"}");
    assertThat(write("a b!", binary, Set.of())).endsWith("\"data\":\"a b!\"}");
  }

  /** These would make the line invalid, or replace another attribute. */
  @Test
  void combinesWhatIsNoAttribute() {
    assertThat(
            write(
                EventMetadata.empty()
                    .with("traceParent", "00-1")
                    .with("time", "yesterday")
                    .with("id", "mine")
                    .with("dataschema", "not a URI")
                    .with("datacontenttype", "text/xml")
                    .with("data_base64", true)
                    .with("price", 1.5),
                Set.of()))
        .isEqualTo(
            """
            {"specversion":"1.0","id":"e1","source":"holdfast:Order%7C17/3","subject":"Order|17",\
            "type":"Placed","time":"1970-01-01T00:00:00Z","holdfastmetadata":\
            "{\\"data_base64\\":true,\\"datacontenttype\\":\\"text/xml\\",\\"dataschema\\":\\"not a URI\\",\
            \\"id\\":\\"mine\\",\\"price\\":1.5,\\"time\\":\\"yesterday\\",\
            \\"traceParent\\":\\"00-1\\"}","holdfastconverted":"unversioned","data":{"amount":30}}\
            """);
  }
}
