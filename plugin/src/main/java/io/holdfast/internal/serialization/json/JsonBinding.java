// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/** Converts objects to JSON and back, with one version of Jackson. Thread-safe. */
public interface JsonBinding {
  /**
   * Writes a payload.
   *
   * @param isBound whether the JSON will be read as an object of a class. In a tree, a NaN in
   *     quotes would be read as a string
   */
  byte[] write(Object payload, boolean isBound) throws IOException;

  /** Reads an object; JSON's null is read as a tree. */
  Object read(byte[] json, Class<?> target) throws IOException;

  /** The same for the result of an upcaster. */
  Object convert(JsonNode tree, Class<?> target) throws IOException;

  /** The class of payloads whose type is not registered. */
  Class<?> treeType();
}
