// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Offsets and parked events behave alike wherever they are stored: in Cassandra or in memory, in
 * the database of a transactional handler, or in SQL.
 */
interface ProgressContract extends ParkedContract {
  enum Store {
    OF_THE_SUBSCRIPTION,
    OF_THE_HANDLER,
    SQL
  }

  /** A subscription, the events that its handler refuses, and those that have taken effect. */
  record Subject(DurableSubscription subscription, Handled taste, Supplier<List<String>> effects) {}

  private Subject start(Store kind, String name, FailurePolicy policy) {
    FeedFilter filter = FeedFilter.all().category(name);
    DurableSubscriptionBuilder builder =
        DurableSubscription.named(name).filter(filter).onFailure(policy);
    Ledger ledger = new Ledger();
    SqlEffects sql = SqlEffects.create();
    List<DurableSubscription> nodes =
        startEverywhere((system, store) ->
            switch (kind) {
              case OF_THE_SUBSCRIPTION ->
                  builder.start(store, event -> ledger.events.update(event.event()));
              case OF_THE_HANDLER -> builder.startInTransactions(store, 10, ledger);
              case SQL ->
                  JdbcReadModel.builder(sql.database(), name)
                      .filter(filter)
                      .onFailure(policy)
                      .build(
                          store,
                          (connection, event) -> {
                            ledger.events.check(event);
                            SqlEffects.add(connection, event);
                          })
                      .start()
                      .subscription();
            });
    return new Subject(
        nodes.get(0), ledger.events, kind == Store.SQL ? sql::all : ledger.events::all);
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  default void keepsOffsetsAndQueuesThroughAHandover(Store kind) {
    String name = ParkedContract.newName();
    String stream = name + "-1";
    Subject subject = start(kind, name, FailurePolicy.parkStream());
    DurableSubscription subscription = subject.subscription();
    subject.taste().refuse(stream + "@2");
    subject.taste().refuse(stream + "@4");
    pay(stream, 4);
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    get(subscription.rescale(2));
    pay(stream, 1);
    assertThat(
            failure(subscription.awaitHandled(stream, 5, Patience.LIMIT), NotHandledException.class)
                .reason())
        .isEqualTo(NotHandledException.Reason.PARKED);
    assertThat(get(subscription.parked()))
        .extracting(ParkedEvent::version)
        .containsExactly(2L, 3L, 4L, 5L);

    subject.taste().accept(stream + "@2");
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(2, 0, 2));
    get(subscription.discardParked(get(subscription.parked()).get(0)));
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(subject.effects().get())
        .containsExactly(stream + "@1", stream + "@2", stream + "@3", stream + "@5");
    assertThat(get(subscription.parked())).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  default void namesTheEventThatHoldsItUp(Store kind) {
    String name = ParkedContract.newName();
    String stream = name + "-1";
    Subject subject = start(kind, name, FailurePolicy.retryForever());
    subject.taste().refuse(stream + "@2");
    pay(stream, 3);

    InstanceStatus status =
        await()
            .until(
                () -> get(subject.subscription().status()).instances().get(0),
                found -> found.attempts() > 1);
    assertThat(status.state()).isEqualTo(State.RETRYING);
    assertThat(status.error().orElseThrow())
        .contains("event 2 of stream '" + stream + "'", "no taste");
    assertThat(status.lag().events()).isEqualTo(2);

    subject.taste().accept(stream + "@2");
    get(subject.subscription().awaitHandled(stream, 3, Patience.LIMIT));
    assertThat(subject.effects().get())
        .containsExactly(stream + "@1", stream + "@2", stream + "@3");
  }
}
