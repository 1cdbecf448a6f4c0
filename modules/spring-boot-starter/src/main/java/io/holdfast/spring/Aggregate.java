// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StreamDecider;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.stereotype.Component;

/**
 * Marks a {@link StreamDecider} for which the starter creates a {@link CommandService}. Put it on
 * the decider's class, which then becomes a component, or on its {@code @Bean} method.
 *
 * <pre>{@code
 * @Aggregate(entityType = "Order")
 * class OrderRules implements StreamDecider<OrderCommand, Order, OrderEvent> { ... }
 *
 * @RestController
 * class OrderController {
 *   OrderController(CommandService<OrderCommand, Order, OrderEvent> orders) { ... }
 * }
 * }</pre>
 *
 * <p>The service has the type arguments of the decider. Its bean has the name of the decider's
 * bean, followed by {@code .commandService}.
 *
 * <p>If the application has no bean of type {@link io.holdfast.serialization.EventSerializer}, the
 * starter's event store writes JSON, and knows the event types of all aggregates. Otherwise that
 * bean must know them.
 *
 * <p>The service has the default options. For others, such as snapshots, leave the annotation out,
 * and declare the service and a serializer as beans.
 *
 * <p>The application does not start if the bean is not a {@code StreamDecider}, or if its class or
 * the return type of its method does not name all three type arguments. Aggregates with the same
 * entity type must have the same event type.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Component
public @interface Aggregate {
  /**
   * The prefix of the stream ids, up to the {@code |}: {@code Order} for {@code Order|17}. It is
   * stored with each event, so it must not change later.
   */
  String entityType();
}
