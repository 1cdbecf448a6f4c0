// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.cli.keyspace.KeyspaceReader;

/** A command that connects to a keyspace. */
public abstract class KeyspaceCommand extends HoldfastCommand {
  @Override
  public final Integer call() {
    try (KeyspaceReader keyspace = connection().open()) {
      return run(keyspace);
    }
  }

  /** Runs the command, and returns one of the {@linkplain ExitCode exit codes}. */
  protected abstract int run(KeyspaceReader keyspace);
}
