// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.SerializedPayload;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Stores the redacted form of a payload after its ciphertext: first its content type, and then its
 * bytes. A last parameter of the whole content type has the lengths of both, as in {@code ;
 * redacted=16+42}.
 */
public final class RedactedForms {
  private static final String PARAMETER = "; redacted=";
  private static final Pattern LENGTHS = Pattern.compile(PARAMETER + "(\\d{1,9})\\+(\\d{1,9})\\z");

  record Parts(SerializedPayload encrypted, Optional<SerializedPayload> redacted) {}

  private RedactedForms() {}

  static SerializedPayload join(SerializedPayload encrypted, SerializedPayload redacted) {
    ByteString type = ByteString.fromString(redacted.contentType());
    return new SerializedPayload(
        encrypted.contentType() + PARAMETER + type.size() + "+" + redacted.bytes().size(),
        encrypted.bytes().concat(type).concat(redacted.bytes()).compact());
  }

  static Parts split(SerializedPayload stored) {
    Matcher lengths = LENGTHS.matcher(stored.contentType());
    if (!lengths.find()) {
      return new Parts(stored, Optional.empty());
    }
    ByteString all = stored.bytes();
    int bytesAt = all.size() - Integer.parseInt(lengths.group(2));
    int typeAt = bytesAt - Integer.parseInt(lengths.group(1));
    return new Parts(
        new SerializedPayload(stored.contentType().substring(0, lengths.start()), all.take(typeAt)),
        Optional.of(
            new SerializedPayload(all.slice(typeAt, bytesAt).utf8String(), all.drop(bytesAt))));
  }

  /** The redacted form of any stored payload. Reading it needs no key. */
  public static Optional<SerializedPayload> of(SerializedPayload stored) {
    return SubjectPayloads.subjectOf(stored) == null ? Optional.empty() : split(stored).redacted();
  }
}
