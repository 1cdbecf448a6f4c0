// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.ContextCustomizerFactories;

/**
 * A test slice: starts the event store and the aggregates of a Spring Boot application, without its
 * other components and without a web server. Needs {@code holdfast-testkit} and {@code
 * spring-boot-starter-test}.
 *
 * <pre>{@code
 * @HoldfastTest
 * class OrdersTest {
 *   @Autowired CommandService<OrderCommand, Order, OrderEvent> orders;
 *   @Autowired EventStore store;
 * }
 * }</pre>
 *
 * <p>The test contains these beans of the application:
 *
 * <ul>
 *   <li>each class with {@link Aggregate}, and its command service;
 *   <li>components of type {@code EventSerializer}, {@code IdGenerator} and {@link
 *       EventStoreCustomizer};
 *   <li>the {@code @Bean} methods of the class with {@code @SpringBootApplication}, as in all
 *       slices.
 * </ul>
 *
 * <p>Add others with {@code @Import}, for example an {@link EventSubscription}. Configuration
 * classes are left out, too: import the one that declares the serializer, or the test uses the
 * default one.
 *
 * <p>Test classes with the same configuration share one application, and therefore its events: use
 * different stream ids in each test.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@ImportAutoConfiguration
@ContextCustomizerFactories(TestSlice.Factory.class)
public @interface HoldfastTest {
  /**
   * Where events are stored; by default in memory. This value replaces {@code
   * holdfast.spring.store}. Choose {@link StoreType#CASSANDRA} for a container with
   * {@code @ServiceConnection}.
   */
  StoreType store() default StoreType.MEMORY;

  /** Additional application properties, each as {@code key=value}. */
  @AliasFor(annotation = SpringBootTest.class)
  String[] properties() default {};
}
