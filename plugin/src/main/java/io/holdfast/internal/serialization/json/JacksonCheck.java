// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/** Checks Jackson's versions when an actor system starts. Pekko creates it by name. */
public final class JacksonCheck extends AbstractExtensionId<JacksonCheck> implements Extension {
  @Override
  public JacksonCheck createExtension(ExtendedActorSystem system) {
    JacksonVersions.check(system.settings().config());
    return this;
  }
}
