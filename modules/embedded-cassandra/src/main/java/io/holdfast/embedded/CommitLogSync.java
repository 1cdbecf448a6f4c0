// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

/**
 * When Cassandra acknowledges a write. This determines which writes can be lost if the node
 * crashes.
 */
public enum CommitLogSync {

  /**
   * Acknowledges a write immediately, and writes the commit log to disk afterwards. This is
   * Cassandra's own default. A killed node may lose the writes that it acknowledged in its last
   * tenth of a second, and a machine that loses power those of its last second.
   */
  PERIODIC("commitlog_sync: periodic\ncommitlog_sync_period: 1000ms"),

  /**
   * Acknowledges a write after the commit log is on disk. A killed node loses nothing, which
   * Holdfast's guarantees assume. Each write waits for the disk.
   */
  BATCH("commitlog_sync: batch");

  private final String yaml;

  CommitLogSync(String yaml) {
    this.yaml = yaml;
  }

  String yaml() {
    return yaml;
  }
}
