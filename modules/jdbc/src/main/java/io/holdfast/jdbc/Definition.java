// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import java.util.List;
import javax.sql.DataSource;

/** The application's configuration of a read model. */
record Definition(
    DataSource dataSource,
    String name,
    boolean createsTables,
    int batchSize,
    DurableSubscriptionBuilder subscription,
    EventStore store,
    JdbcHandler<List<StreamDomainEvent<?>>> handler) {}
