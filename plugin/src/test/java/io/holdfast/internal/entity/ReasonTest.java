// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class ReasonTest {
  private static final long VERSION = 9_876_543_210L;
  private static final String DIFFERS =
      "event id 'a' stands at version %d already, with another type or payload";
  private static final String MATCHES = "event %d of type 'T' matches, with the id 'a'";

  @Test
  void writesWhatEarlierBuildsRead() {
    assertThat(new Reason.Differs("a", VERSION).encode())
        .isEqualTo(String.format(Locale.ROOT, DIFFERS, VERSION));
    assertThat(new Reason.Matches(VERSION, "T", "a").encode())
        .isEqualTo(String.format(Locale.ROOT, MATCHES, VERSION));
    assertThat(new Reason.Damage("a").encode()).isEqualTo("stored data is damaged: a");
  }

  @Test
  void readsWhatEarlierBuildsWriteInEveryLocale() {
    for (Locale locale : Locale.getAvailableLocales()) {
      assertThat(Reason.decode(String.format(locale, DIFFERS, VERSION)))
          .isEqualTo(new Reason.Differs("a", VERSION));
      assertThat(Reason.decode(String.format(locale, MATCHES, VERSION)))
          .isEqualTo(new Reason.Matches(VERSION, "T", "a"));
    }
  }

  @Test
  void idsAndTypesMayQuoteAnyReason() {
    for (Reason quoted : reasons("two\nlines", 99)) {
      for (Reason reason : reasons(quoted.encode(), 3)) {
        assertThat(Reason.decode(reason.encode())).isEqualTo(reason);
      }
    }
  }

  private static List<Reason> reasons(String name, long version) {
    return List.of(
        new Reason.Differs(name, version),
        new Reason.Matches(version, name, name),
        new Reason.Damage(name),
        new Reason.Other(
            "event id '%s' stands at version 1 already, but elsewhere".formatted(name)));
  }
}
