// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeyTest {
  /** The bytes 0 to 31. */
  private static final String FIRST = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

  private static final String SECOND = Base64.getEncoder().encodeToString(new byte[32]);
  private static final byte[] SUBJECT = "person-7".getBytes(UTF_8);
  private static final byte[] KEY = bytes(200);

  @TempDir private Path folder;

  private static byte[] bytes(int first) {
    byte[] bytes = new byte[32];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (first + i);
    }
    return bytes;
  }

  private MasterKey of(String text) throws IOException {
    return MasterKey.ofFile(Files.writeString(folder.resolve("master-keys"), text));
  }

  @Test
  void decryptsWhatItEncrypts() throws Exception {
    MasterKey master = of(FIRST + "\n");
    byte[] encrypted = master.encrypt(KEY, SUBJECT);
    assertThat(encrypted).hasSize(12 + 32 + 16).isNotEqualTo(master.encrypt(KEY, SUBJECT));
    assertThat(master.decrypt(encrypted, SUBJECT)).isEqualTo(KEY);
  }

  @Test
  void readsAFileThatWasSavedOnWindows() throws Exception {
    assertThat(of("\uFEFF" + FIRST + "\r\n").decrypt(of(FIRST).encrypt(KEY, SUBJECT), SUBJECT))
        .isEqualTo(KEY);
  }

  /** Another implementation of AES-GCM made the bytes. */
  @Test
  void readsTheFormThatWasFixedOnce() throws Exception {
    byte[] encrypted =
        HexFormat.of()
            .parseHex(
                "6465666768696a6b6c6d6e6f80d214adb5249851eeb38d3b0eb0bc2a9a1bdcd157b12dad47304eab1f4643afd640efead5b9cb8d1b67054e52bc6f9d");
    assertThat(of(FIRST).decrypt(encrypted, SUBJECT)).isEqualTo(KEY);
  }

  @Test
  void encryptsWithTheFirstKeyAndDecryptsWithAll() throws Exception {
    byte[] before = of(FIRST).encrypt(KEY, SUBJECT);
    MasterKey both = of(SECOND + "\n" + FIRST);
    assertThat(both.decrypt(before, SUBJECT)).isEqualTo(KEY);
    assertThat(of(SECOND).decrypt(both.encrypt(KEY, SUBJECT), SUBJECT)).isEqualTo(KEY);
  }

  @Test
  void refusesKeysOfAnotherMasterKeyOrAnotherSubject() throws Exception {
    byte[] encrypted = of(FIRST).encrypt(KEY, SUBJECT);
    assertThatExceptionOfType(GeneralSecurityException.class)
        .isThrownBy(() -> of(SECOND).decrypt(encrypted, SUBJECT));
    assertThatExceptionOfType(GeneralSecurityException.class)
        .isThrownBy(() -> of(FIRST).decrypt(encrypted, "person-8".getBytes(UTF_8)));
  }

  @Test
  void saysWhichKeyIsWrongAndNeverTellsIt() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> of("\n"))
        .withMessageContaining("it has 0 bytes");
    for (String wrong : new String[] {"c2hvcnQ=", "geheim!", FIRST.substring(1)}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> of(FIRST + " " + wrong + " " + SECOND))
          .withMessageContainingAll("master key 2", "master-keys", "32 random bytes")
          .withMessageNotContaining(wrong);
    }
  }

  @Test
  void saysWhereItHasLookedForAKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MasterKey.ofFile(folder.resolve("missing")))
        .withMessageContaining("missing");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MasterKey.ofEnvironment("HOLDFAST_NO_SUCH_VARIABLE"))
        .withMessageContaining("HOLDFAST_NO_SUCH_VARIABLE is not set");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MasterKey.ofEnvironment("PATH"))
        .withMessageContaining("master key 1 in the environment variable PATH");
  }
}
