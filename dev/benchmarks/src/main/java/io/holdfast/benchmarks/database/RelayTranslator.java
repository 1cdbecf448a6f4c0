// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import com.datastax.oss.driver.api.core.addresstranslation.AddressTranslator;
import com.datastax.oss.driver.api.core.config.DriverOption;
import com.datastax.oss.driver.api.core.context.DriverContext;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Leads the driver to the relay of each node, which has the node's address and another port. Public
 * because the driver creates it by name.
 */
public final class RelayTranslator implements AddressTranslator {
  private static final String SECTION = "advanced.address-translator.";
  private static final DriverOption PORT = () -> SECTION + "port";

  private final int port;

  public RelayTranslator(DriverContext context) {
    port = context.getConfig().getDefaultProfile().getInt(PORT);
  }

  /** The options that make all drivers of a JVM use this class. */
  static List<String> jvmOptions(int port) {
    return List.of(
        "-Ddatastax-java-driver.%sclass=%s".formatted(SECTION, RelayTranslator.class.getName()),
        "-Ddatastax-java-driver.%s=%s".formatted(PORT.getPath(), port));
  }

  @Override
  public InetSocketAddress translate(InetSocketAddress node) {
    return new InetSocketAddress(node.getAddress(), port);
  }

  @Override
  public void close() {}
}
