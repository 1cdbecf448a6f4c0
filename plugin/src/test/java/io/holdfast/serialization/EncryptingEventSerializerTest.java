// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.OptionalLibrary;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class EncryptingEventSerializerTest {
  record Noted(String text) {}

  record Counted(int count) {}

  private static final Noted HELLO = new Noted("hello");

  /** An earlier build wrote these bytes. */
  private static final SerializedPayload OF_EARLIER_BUILD =
      payload(
          "application/vnd.holdfast.aes-gcm; key=k1; content=\"application/json\"",
          "95a8c573bad0c66ccc05e080740e331e51749800693253af2232cbb609ff85d3dea1dfc44213735b2faf24d8");

  /** Encrypts notes, with the key of the moment, and nothing else. */
  private static final class Keys implements EncryptionKeys {
    private final Map<String, SecretKey> keys =
        new HashMap<>(Map.of("k1", keyFrom(0), "k2", keyFrom(1)));
    private String current = "k1";

    @Override
    public Optional<String> keyIdFor(String type, Object payload) {
      return payload instanceof Noted ? Optional.of(current) : Optional.empty();
    }

    @Override
    public Optional<SecretKey> key(String keyId) {
      return Optional.ofNullable(keys.get(keyId));
    }
  }

  private final Keys keys = new Keys();
  private final EventSerializer plain =
      JsonEventSerializer.lossless().register(Noted.class).register(Counted.class).build();
  private final EncryptingEventSerializer serializer =
      EncryptingEventSerializer.aesSiv(plain, keys);

  private static SecretKey keyFrom(int first) {
    byte[] bytes = new byte[32];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (first + i);
    }
    return new SecretKeySpec(bytes, "AES");
  }

  private static SerializedPayload payload(String contentType, String hex) {
    return new SerializedPayload(
        contentType, ByteString.fromArrayUnsafe(HexFormat.of().parseHex(hex)));
  }

  @Test
  void encryptsAMapInPlaceOfItsClass() {
    assertThat(serializer.serialize("Noted", Map.of("text", "hello")))
        .isEqualTo(serializer.serialize("Noted", HELLO));
  }

  /** The bytes were made by another implementation of HKDF and AES-SIV. */
  @Test
  void writesTheBytesThatWereFixedOnce() {
    SerializedPayload payload = serializer.serialize("Noted", HELLO);
    assertThat(payload.contentType())
        .isEqualTo("application/vnd.holdfast.aes-siv; key=k1; content=\"application/json\"");
    assertThat(HexFormat.of().formatHex(payload.bytes().toArray()))
        .isEqualTo("a771cfc1584578604a1220a3ddd617c319068fc8b35fb00579d89cc7a7cb9360");
    assertThat(serializer.deserialize("Noted", payload))
        .containsExactly(new TypedPayload("Noted", HELLO));
  }

  static Stream<Arguments> ofEarlierBuilds() {
    return Stream.of(
        Arguments.of(OF_EARLIER_BUILD, HELLO),
        Arguments.of(
            payload(
                "application/vnd.holdfast.aes-gcm; key=\"person \\\"7\\\"; content=\\\\ü 📚\";"
                    + " content=\"application/json\"",
                "3f5462ebc150421225f7e048c4a567918ed683f5a7a9ef52cc871380dddb45d9af40f1c58c4c8c5beeaaceee"),
            HELLO),
        Arguments.of(
            payload(
                "application/vnd.holdfast.aes-gcm; key=k1; content=\"application/vnd.holdfast.gzip;"
                    + " content=\\\"application/json\\\"\"",
                "b414026cbb430d3ae49574731eb90e6dab5286a60f87d435cde9845011d6c1cc5f0327fa557a7c67fad72d0e8aeaa43f198912920db8dbc4326fc32e0037"),
            new Noted("x".repeat(100))));
  }

  @ParameterizedTest
  @MethodSource("ofEarlierBuilds")
  void readsWhatEarlierBuildsEncrypted(SerializedPayload payload, Noted noted) {
    keys.keys.put("person \"7\"; content=\\ü 📚", keyFrom(0));
    EventSerializer reading =
        EncryptingEventSerializer.aesSiv(CompressingEventSerializer.of(plain), keys);
    assertThat(reading.deserialize("Noted", payload))
        .containsExactly(new TypedPayload("Noted", noted));
  }

  @Test
  void nothingElseNeedsTink() throws Exception {
    OptionalLibrary.assertOnlyNeededBy(
        "tink-",
        name ->
            name.equals(AesSivCipher.class.getName())
                || name.equals(AesGcmMasterKey.class.getName()),
        AesSivCipher.class);
  }

  /** Runs on a class path without Tink. */
  public static final class WithoutTink implements Runnable {
    @Override
    public void run() {
      EventSerializer serializer = JsonEventSerializer.of(Noted.class);
      assertThatThrownBy(() -> EncryptingEventSerializer.aesSiv(serializer, new Keys()))
          .hasMessageContaining("com.google.crypto.tink:tink");
      assertThatThrownBy(() -> MasterKey.ofEnvironment("PATH"))
          .hasMessageContaining("com.google.crypto.tink:tink");
    }
  }

  @Test
  void refusesToStartWithoutTink() throws Exception {
    try (URLClassLoader without = OptionalLibrary.without("tink-")) {
      Class<?> test = without.loadClass(WithoutTink.class.getName());
      test.asSubclass(Runnable.class).getConstructor().newInstance().run();
    }
  }

  @Test
  void givesTheSameBytesEachTimeAndOthersForAnythingElse() {
    SerializedPayload payload = serializer.serialize("Noted", HELLO);
    assertThat(EncryptingEventSerializer.aesSiv(plain, keys).serialize("Noted", new Noted("hello")))
        .isEqualTo(payload);
    ByteString iv = payload.bytes().take(16);
    assertThat(serializer.serialize("Noted", new Noted("hellp")).bytes().take(16)).isNotEqualTo(iv);
    assertThat(serializer.serialize("Written", Map.of("text", "hello")).bytes().take(16))
        .isNotEqualTo(iv);
    keys.current = "k2";
    assertThat(serializer.serialize("Noted", HELLO).bytes().take(16)).isNotEqualTo(iv);
  }

  @Test
  void readsUnderOlderKeysOnceAnotherIsUsed() {
    SerializedPayload older = serializer.serialize("Noted", HELLO);
    keys.current = "k2";
    assertThat(serializer.deserialize("Noted", older))
        .containsExactly(new TypedPayload("Noted", HELLO));
  }

  @Test
  void takesAnyTextForAKeyId() {
    keys.current = "person \"7\"; content=\\ü 📚";
    keys.keys.put(keys.current, keyFrom(2));
    SerializedPayload payload = serializer.serialize("Noted", HELLO);
    assertThat(serializer.deserialize("Noted", payload))
        .containsExactly(new TypedPayload("Noted", HELLO));
  }

  @Test
  void leavesAndReadsWhatIsInTheClear() {
    assertThat(serializer.serialize("Counted", new Counted(1)))
        .isEqualTo(plain.serialize("Counted", new Counted(1)));
    assertThat(serializer.deserialize("Noted", plain.serialize("Noted", HELLO)))
        .containsExactly(new TypedPayload("Noted", HELLO));
    assertThat(serializer.typeOf(HELLO)).contains("Noted");
  }

  @Test
  void compressesBeforeItEncrypts() {
    EncryptingEventSerializer both =
        EncryptingEventSerializer.aesSiv(CompressingEventSerializer.of(plain), keys);
    Noted large = new Noted("x".repeat(10_000));
    SerializedPayload payload = both.serialize("Noted", large);
    assertThat(payload.mediaType()).isEqualTo("application/vnd.holdfast.aes-siv");
    assertThat(payload.parameter("content"))
        .contains("application/vnd.holdfast.gzip; content=\"application/json\"");
    assertThat(payload.bytes().size()).isLessThan(500);
    assertThat(both.deserialize("Noted", payload))
        .containsExactly(new TypedPayload("Noted", large));
  }

  @Test
  void saysWhichKeyWasDeleted() {
    SerializedPayload payload = serializer.serialize("Noted", HELLO);
    keys.keys.remove("k1");
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.deserialize("Noted", payload))
        .withMessageContaining("'Noted'")
        .withMessageContaining("'k1'");
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.serialize("Noted", HELLO))
        .withMessageContaining("'k1'");
  }

  @Test
  void skipsEventsOfDeletedKeysIfTold() {
    EncryptingEventSerializer skipping = serializer.skippingDeletedKeys();
    SerializedPayload payload = skipping.serialize("Noted", HELLO);
    assertThat(skipping.deserialize("Noted", payload)).hasSize(1);
    keys.keys.remove("k1");
    assertThat(skipping.deserialize("Noted", payload)).isEmpty();
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> skipping.serialize("Noted", HELLO));
  }

  @Test
  void refusesWhatWasChanged() {
    assertChangesAreRefused(serializer.serialize("Noted", HELLO));
    assertChangesAreRefused(OF_EARLIER_BUILD);
  }

  private void assertChangesAreRefused(SerializedPayload payload) {
    byte[] bytes = payload.bytes().toArray();
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      assertRefused(payload.contentType(), changed);
      assertRefused(payload.contentType(), Arrays.copyOf(bytes, i));
    }
    assertRefused(payload.contentType().replace("json", "text"), bytes);
    assertRefused(payload.contentType().replace("k1", "k2"), bytes);
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.deserialize("Written", payload));
  }

  private void assertRefused(String contentType, byte[] bytes) {
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() ->
            serializer.deserialize(
                "Noted", new SerializedPayload(contentType, ByteString.fromArray(bytes))))
        .withMessageContaining("'Noted' cannot be decrypted");
  }

  @Test
  void refusesAnotherKeyUnderTheSameId() {
    SerializedPayload payload = serializer.serialize("Noted", HELLO);
    keys.keys.put("k1", keyFrom(9));
    assertRefused(payload.contentType(), payload.bytes().toArray());
  }

  @Test
  void refusesKeysOfOtherLengths() {
    keys.keys.put("k1", new SecretKeySpec(new byte[16], "AES"));
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.serialize("Noted", HELLO))
        .withMessageContaining("16 bytes; it must have 32");
  }

  @Test
  void refusesContentTypesThatLackSomething() {
    for (String contentType :
        List.of(
            "application/vnd.holdfast.aes-siv; content=\"application/json\"",
            "application/vnd.holdfast.aes-gcm; key=k1")) {
      assertThatExceptionOfType(SerializationException.class)
          .isThrownBy(() ->
              serializer.deserialize(
                  "Noted", new SerializedPayload(contentType, ByteString.fromString("x"))))
          .withMessageContaining("has no parameter");
    }
  }
}
