// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails each test that has {@link ViolatedInvariants}. Public because JUnit creates it by name. */
public final class InvariantCheck
    implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    ViolatedInvariants.watch();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    ViolatedInvariants.watch();
    List<String> violations = ViolatedInvariants.take();
    if (!violations.isEmpty()) {
      throw new AssertionError(String.join("\n", violations));
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }
}
