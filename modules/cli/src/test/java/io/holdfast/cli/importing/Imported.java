// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.Tool;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.feed.FeedOffset;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.persistence.query.PersistenceQuery;

/** Uses an imported keyspace as the moved application does. */
final class Imported {
  private Imported() {}

  /** Takes streams over, as the recoveries of their actors on a new node do. */
  static void recover(Tool tool, List<String> ids) throws Exception {
    try (KeyspaceReader keyspace = tool.open();
        WritingNode node = WritingNode.start(new Reads(keyspace))) {
      for (String id : ids) {
        Patience.get(node.writer().recover(id));
      }
    }
  }

  /** The events that a projection gets from an offset on, each as its id and sequence number. */
  static Set<String> feed(Tool tool, FeedOffset from) throws Exception {
    Set<String> events = new HashSet<>();
    try (KeyspaceReader keyspace = tool.open();
        LocalNode node = LocalNode.start(keyspace)) {
      Patience.get(
          PersistenceQuery.get(node.system())
              .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
              .currentEventsByTag("all", from)
              .runForeach(
                  one -> events.add(one.persistenceId() + " " + one.sequenceNr()), node.system()));
    }
    return events;
  }
}
