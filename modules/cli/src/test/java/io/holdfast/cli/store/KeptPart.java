// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

/** Records of one subject in a kept keyspace. No node runs before or after a call. */
interface KeptPart {
  void write() throws Exception;

  /** Asserts that this build opens the loaded records, and goes on from them. */
  void assertGoesOn() throws Exception;
}
