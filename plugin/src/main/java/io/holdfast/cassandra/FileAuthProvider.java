// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cassandra;

import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.auth.PlainTextAuthProviderBase;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.config.DriverOption;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.metadata.EndPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads Cassandra's credentials from files for each new connection, so they can change without a
 * restart. The driver creates it by name. Thread-safe.
 *
 * <p>In {@code datastax-java-driver.advanced.auth-provider}, set {@code class} to this class,
 * {@code password-file} to a path, and either {@code username-file} or {@code username}. The files
 * are in UTF-8; line breaks at their end are ignored. While a file is missing or empty, new
 * connections fail and are retried, and open ones continue.
 */
public final class FileAuthProvider extends PlainTextAuthProviderBase {
  private static final DriverOption USERNAME = DefaultDriverOption.AUTH_PROVIDER_USER_NAME;
  private static final DriverOption USERNAME_FILE = () -> "advanced.auth-provider.username-file";
  private static final DriverOption PASSWORD_FILE = () -> "advanced.auth-provider.password-file";

  private final DriverExecutionProfile settings;

  /**
   * Checks the settings, but reads no file yet.
   *
   * @throws IllegalArgumentException unless the name and the password have exactly one source each
   */
  public FileAuthProvider(DriverContext context) {
    super(context.getSessionName());
    settings = context.getConfig().getDefaultProfile();
    if (!settings.isDefined(PASSWORD_FILE)
        || settings.isDefined(DefaultDriverOption.AUTH_PROVIDER_PASSWORD)) {
      throw new IllegalArgumentException(
          "datastax-java-driver.advanced.auth-provider: set password-file, and remove password");
    }
    if (settings.isDefined(USERNAME) == settings.isDefined(USERNAME_FILE)) {
      throw new IllegalArgumentException(
          "datastax-java-driver.advanced.auth-provider: set either username-file or username");
    }
  }

  @Override
  protected Credentials getCredentials(EndPoint node, String serverAuthenticator) {
    String username =
        settings.isDefined(USERNAME) ? settings.getString(USERNAME) : read(USERNAME_FILE, node);
    return new Credentials(username.toCharArray(), read(PASSWORD_FILE, node).toCharArray());
  }

  private String read(DriverOption option, EndPoint node) {
    String file = settings.getString(option);
    String setting = "datastax-java-driver.%s = %s".formatted(option.getPath(), file);
    try {
      String value = Files.readString(Path.of(file)).replaceFirst("[\\r\\n]+\\z", "");
      if (value.isEmpty()) {
        throw new AuthenticationException(
            node, setting + ": the file is empty; write the value into it");
      }
      return value;
    } catch (IOException e) {
      throw new AuthenticationException(
          node, "%s: must be a readable file in UTF-8 (%s)".formatted(setting, e));
    }
  }
}
