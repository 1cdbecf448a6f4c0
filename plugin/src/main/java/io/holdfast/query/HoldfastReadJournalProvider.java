// SPDX-License-Identifier: Apache-2.0
package io.holdfast.query;

import com.typesafe.config.Config;
import io.holdfast.internal.pekko.PekkoVersion;
import io.holdfast.internal.query.QuerySettings;
import io.holdfast.internal.settings.Section;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/**
 * Creates the read journals of {@code holdfast.query}. Public because Pekko creates it by name;
 * configure it, do not call it.
 */
public final class HoldfastReadJournalProvider implements ReadJournalProvider {
  private final HoldfastReadJournal javaDsl;
  private final HoldfastScalaReadJournal scalaDsl;

  /**
   * @param config the section of the read journal
   * @param path the path of that section
   */
  public HoldfastReadJournalProvider(ExtendedActorSystem system, Config config, String path) {
    PekkoVersion.check();
    Config root = system.settings().config();
    String store = Section.storeAround(root, path, config);
    Section query = Section.ofPlugin(root, store, "query", config, path);
    this.javaDsl =
        new HoldfastReadJournal(system, store, QuerySettings.of(Section.of(root, store), query));
    this.scalaDsl = new HoldfastScalaReadJournal(javaDsl);
  }

  @Override
  public HoldfastScalaReadJournal scaladslReadJournal() {
    return scalaDsl;
  }

  @Override
  public HoldfastReadJournal javadslReadJournal() {
    return javaDsl;
  }
}
