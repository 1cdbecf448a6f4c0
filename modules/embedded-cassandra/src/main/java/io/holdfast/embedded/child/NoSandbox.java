// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded.child;

/**
 * Takes the place of Cassandra's {@code ThreadAwareSecurityManager} on a Java above 17, which
 * refuses to install a security manager. Cassandra needs one only as the sandbox of user-defined
 * functions. This class lacks the field that loading such a function reads, so none can run without
 * a sandbox.
 *
 * <p>Public only because Cassandra calls it.
 */
public final class NoSandbox {
  private NoSandbox() {}

  public static void install() {}

  public static boolean isSecuredThread() {
    return false;
  }
}
