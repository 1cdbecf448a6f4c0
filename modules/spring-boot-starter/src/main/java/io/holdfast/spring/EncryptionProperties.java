// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.serialization.MasterKey;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The source of the master key. The key itself is no property, so that no endpoint shows it.
 *
 * @param masterKeyFile File with the master key, which encrypts the keys of subjects.
 * @param masterKeyVariable Name of an environment variable with the master key, in place of a file.
 */
@ConfigurationProperties("holdfast.spring.encryption")
record EncryptionProperties(@Nullable String masterKeyFile, @Nullable String masterKeyVariable) {
  /**
   * Turns encryption on. With subjects, the key comes from these properties, or else from the bean.
   * Without subjects, only the properties count, and their key only decrypts. That serves the first
   * of two rollouts: all nodes can decrypt before any node encrypts.
   */
  void configure(
      EventStoreBuilder store, ObjectProvider<MasterKey> bean, @Nullable DataSubjects subjects) {
    MasterKey key = keyFromProperties();
    if (subjects != null) {
      store
          .encryption(key != null ? key : required(bean), subjects::subjectOf)
          .redaction(subjects::redacted);
    } else if (key != null) {
      store.encryption(key, (type, payload) -> Optional.empty());
    }
  }

  private @Nullable MasterKey keyFromProperties() {
    if (masterKeyFile != null && masterKeyVariable != null) {
      throw new IllegalStateException(
          "holdfast.spring.encryption has both master-key-file and master-key-variable: remove one");
    }
    if (masterKeyFile != null) {
      return MasterKey.ofFile(Path.of(masterKeyFile));
    }
    return masterKeyVariable != null ? MasterKey.ofEnvironment(masterKeyVariable) : null;
  }

  private static MasterKey required(ObjectProvider<MasterKey> bean) {
    return bean.getIfAvailable(() -> {
      throw new IllegalStateException(
          "there is a DataSubjects bean but no master key: set holdfast.spring.encryption.master-key-file or master-key-variable, or define a MasterKey bean");
    });
  }
}
