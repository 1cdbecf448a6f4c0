// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

class WorkflowsInMemoryTest extends WorkflowsContract {
  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    return new TestCluster.Node(
        ActorSystem.create(
            Behaviors.empty(), "test", TestConfig.PATIENT.withFallback(ConfigFactory.load())),
        builder.apply(InMemoryEventStore.builder()).start());
  }
}
