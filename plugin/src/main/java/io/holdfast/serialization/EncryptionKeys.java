// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import java.util.Optional;
import javax.crypto.SecretKey;

/**
 * The keys of an {@link EncryptingEventSerializer}, if you manage them yourself. {@link
 * io.holdfast.eventstore.EventStoreBuilder#encryption} lets Holdfast manage them. Each event is
 * stored with the unencrypted id of its key. To be able to erase a person's data, use one key per
 * person, with an id derived from the payload, and delete the key (crypto shredding).
 *
 * <p>Must be thread-safe and must not block: keep the keys in memory. An exception means that a key
 * is not available at the moment, and fails the append or the read.
 */
public interface EncryptionKeys {
  /**
   * The id of the key for encrypting a payload. It must be the same when an append is retried. An
   * id must never be reused for another key, and must not begin with {@code subject:}, which is the
   * prefix of the keys that Holdfast keeps.
   *
   * @param type the event's logical type name
   * @return empty to store this payload unencrypted
   */
  Optional<String> keyIdFor(String type, Object payload);

  /**
   * The key with an id: 32 random bytes, which {@link SecretKey#getEncoded()} returns.
   *
   * @return empty if the key was deleted: the events that were encrypted with it can never be read
   *     again
   */
  Optional<SecretKey> key(String keyId);
}
