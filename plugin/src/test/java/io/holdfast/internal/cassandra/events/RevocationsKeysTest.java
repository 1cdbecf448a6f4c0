// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RevocationsKeysTest {
  private static final UUID WRITER = UUID.fromString("5b6962dd-3f90-11ef-8a3c-0242ac120002");
  private static final UUID NEXT_WRITER = UUID.fromString("5b6962de-3f90-11ef-8a3c-0242ac120002");

  @Test
  void keepsTheStoredValues() {
    assertThat(RevocationsKeys.inboxOf(WRITER, "Café|17"))
        .hasToString("9d3603d3-d9c7-10f5-ac44-eea2bdc5e348");
  }

  @Test
  void eachInboxHasItsOwnTimeUuid() {
    List<UUID> inboxes = new ArrayList<>();
    for (UUID writer : List.of(WRITER, NEXT_WRITER)) {
      inboxes.add(writer);
      inboxes.add(RevocationsKeys.inboxOf(writer, ""));
      for (int order = 0; order < 200; order++) {
        inboxes.add(RevocationsKeys.inboxOf(writer, "Order|" + order));
      }
    }

    assertThat(inboxes).doesNotHaveDuplicates().allMatch(inbox -> inbox.version() == 1);
  }
}
