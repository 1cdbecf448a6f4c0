// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.holdfast.internal.settings.Section;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The section {@code holdfast.console}; see reference.conf.
 *
 * @param pekko has the settings of Pekko's server
 */
record ConsoleSettings(
    HttpSettings http,
    Config pekko,
    boolean isTokenGenerated,
    boolean actions,
    boolean showsDecrypted) {
  private static final String SECTION = "holdfast.console";
  private static final SecureRandom RANDOM = new SecureRandom();

  /**
   * @throws IllegalArgumentException if a setting is wrong
   */
  static ConsoleSettings of(Config given) {
    Section section = Section.of(given, SECTION);
    section.integer("port", 0, 65_535);
    section.positiveTime("search-time");
    String token = given.getString(SECTION + ".token");
    HttpSettings.requireToken(SECTION, section.text("host"), token);
    if (!token.isEmpty() && !token.matches("[\\w.~+/=-]{16,}")) {
      throw new IllegalArgumentException(
          SECTION
              + ".token must consist of at least 16 letters, digits or characters of -._~+/=; generate one with: openssl rand -hex 24");
    }
    Config all =
        ConfigFactory.parseResources(ConsoleSettings.class, "/io/holdfast/console/server.conf")
            .withValue(
                SECTION + ".token",
                ConfigValueFactory.fromAnyRef(token.isEmpty() ? newToken() : token))
            .withFallback(given);
    return new ConsoleSettings(
        HttpSettings.at(all, SECTION),
        all,
        token.isEmpty(),
        section.flag("actions"),
        section.flag("show-decrypted"));
  }

  private static String newToken() {
    byte[] bytes = new byte[24];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
