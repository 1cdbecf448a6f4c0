// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

/** The exit codes of all commands. */
public final class ExitCode {
  /** The command has done its work, and nothing is wrong. */
  public static final int FINE = 0;

  /** The keyspace is damaged or differs, or the requested item does not exist. */
  public static final int NEGATIVE = 1;

  /** An option or the configuration is wrong, or a change was not confirmed. */
  public static final int WRONG_USE = 2;

  /** Cassandra was unavailable, or the command failed. */
  public static final int FAILED = 3;

  private ExitCode() {}
}
