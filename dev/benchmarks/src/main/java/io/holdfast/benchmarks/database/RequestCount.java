// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.session.Session;
import com.datastax.oss.driver.internal.core.loadbalancing.DefaultLoadBalancingPolicy;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the requests of all sessions that have the {@link #SETTING}. Public because the driver
 * creates it by name.
 */
public final class RequestCount extends DefaultLoadBalancingPolicy {

  public static final String SETTING =
      "datastax-java-driver.basic.load-balancing-policy.class = \"%s\"\n"
          .formatted(RequestCount.class.getName());

  private static final LongAdder REQUESTS = new LongAdder();

  /** For the driver. */
  public RequestCount(DriverContext context, String profileName) {
    super(context, profileName);
  }

  /** The requests since the last call. */
  public static int take() {
    return Math.toIntExact(REQUESTS.sumThenReset());
  }

  @Override
  public Queue<Node> newQueryPlan(Request request, Session session) {
    if (request instanceof BoundStatement || request instanceof BatchStatement) {
      REQUESTS.increment();
    }
    return super.newQueryPlan(request, session);
  }
}
