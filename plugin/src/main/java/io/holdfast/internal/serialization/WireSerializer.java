// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Writes the messages of a protocol to the network, and reads them. Pekko creates the subclasses by
 * name, whether or not they are public. Thread-safe.
 */
public abstract class WireSerializer extends SerializerWithStringManifest {
  private final int identifier;
  private final String protocol;
  private final Map<Class<?>, List<WireMessage<?, ?>>> byClass = new HashMap<>();
  private final Map<String, WireMessage<?, ?>> byManifest = new HashMap<>();

  /**
   * @param protocol its name, for errors
   * @param messages for each class, the first entry that writes a message counts; for each
   *     manifest, the last entry reads
   */
  protected WireSerializer(
      ExtendedActorSystem system, String protocol, List<WireMessage<?, ?>> messages) {
    this.identifier =
        system
            .settings()
            .config()
            .getInt("pekko.actor.serialization-identifiers.\"" + getClass().getName() + "\"");
    this.protocol = protocol;
    for (WireMessage<?, ?> entry : messages) {
      byClass.computeIfAbsent(entry.message(), added -> new ArrayList<>()).add(entry);
      byManifest.put(entry.manifest(), entry);
    }
  }

  @Override
  public final int identifier() {
    return identifier;
  }

  @Override
  public final String manifest(Object message) {
    return entryOf(message).manifest();
  }

  @Override
  public final byte[] toBinary(Object message) {
    try {
      return entryOf(message).write(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private WireMessage<?, ?> entryOf(Object message) {
    for (WireMessage<?, ?> entry : byClass.getOrDefault(message.getClass(), List.of())) {
      if (entry.writes(message)) {
        return entry;
      }
    }
    throw new IllegalArgumentException(message + " is never sent to another node");
  }

  @Override
  public final Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    WireMessage<?, ?> entry = byManifest.get(manifest);
    if (entry == null) {
      throw new NotSerializableException(
          "message '%s' of the %s is not known here: it comes from a newer version of Holdfast"
              .formatted(manifest, protocol));
    }
    try {
      return entry.read(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "message '%s' of the %s cannot be read".formatted(manifest, protocol), e);
    }
  }
}
