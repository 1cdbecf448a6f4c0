// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.serialization.Utf8Strings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say what {@code redact} removes. */
final class RedactOptions {
  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "Searches all tables for the text in this file, without surrounding white space.")
  private @Nullable Path secretFile;

  @Option(
      names = "--with",
      paramLabel = "TEXT",
      description = "Takes the place of the secret in JSON strings (default: ${DEFAULT-VALUE}).")
  private String with = "***";

  @Option(
      names = "--binary",
      description =
          "Also overwrites the secret in data that is not JSON, with one * per byte. The format"
              + " must have no checksum of its own.")
  private boolean binary;

  @Option(
      names = "--stream",
      paramLabel = "ID",
      description = "The stream of one event to replace.")
  private @Nullable String stream;

  @Option(
      names = "--at",
      paramLabel = "VERSION",
      converter = AtLeastOne.class,
      description = "The version of that event.")
  private @Nullable Integer version;

  @Option(names = "--payload", paramLabel = "FILE", description = "Its new payload, uncompressed.")
  private @Nullable Path payload;

  @Option(
      names = "--content-type",
      paramLabel = "TYPE",
      description = "The type of that payload (default: the stored one, with its schema version).")
  private @Nullable String contentType;

  @Option(
      names = "--metadata",
      paramLabel = "FILE",
      description = "Its new metadata, as a JSON object.")
  private @Nullable Path metadata;

  Secret secret() {
    return secretFile == null ? Secret.NONE : Secret.of(text(secretFile), with, binary);
  }

  /** Null if only a secret is given. */
  @Nullable Replacement replacement(KeyspaceReader keyspace) {
    boolean hasContent = payload != null || metadata != null;
    if (contentType != null && payload == null) {
      throw new IllegalArgumentException("--content-type needs --payload.");
    } else if (secretFile != null && stream == null && version == null && !hasContent) {
      return null;
    } else if (stream == null || version == null || !hasContent) {
      throw new IllegalArgumentException(
          "Pass --secret-file to search all tables. To replace one event, pass --stream and --at, with --payload or --metadata.");
    }
    return new Replacement(
        stream,
        version,
        payload == null ? null : bytes(payload),
        contentType,
        metadata == null ? null : text(metadata),
        WritingNode.limits(keyspace));
  }

  /** Editors add a byte order mark and line breaks, with which a secret would not be found. */
  private static String text(Path file) {
    ByteString bytes = bytes(file);
    if (!Utf8Strings.isText(bytes) || bytes.utf8String().contains("\0")) {
      throw new IllegalArgumentException(
          "%s is not in UTF-8; save it in that encoding.".formatted(file));
    }
    return bytes.utf8String().replaceFirst("^\ufeff", "").strip();
  }

  private static ByteString bytes(Path file) {
    try {
      return ByteString.fromArrayUnsafe(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new IllegalArgumentException("%s cannot be read: %s".formatted(file, e), e);
    }
  }
}
