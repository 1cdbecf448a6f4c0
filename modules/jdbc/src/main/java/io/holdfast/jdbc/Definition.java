// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** The application's configuration of a read model. */
record Definition(
    DataSource dataSource,
    String name,
    boolean createsTables,
    int batchSize,
    Optional<Duration> handlerTimeout,
    DurableSubscriptionBuilder subscription,
    EventStore store,
    Class<?> payloadType,
    JdbcHandler<List<StreamDomainEvent<?>>> handler,
    Optional<JdbcHandler<String>> onErased,
    Optional<JdbcWork> onRebuild) {}
