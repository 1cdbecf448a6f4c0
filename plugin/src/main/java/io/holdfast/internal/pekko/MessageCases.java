// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.AbstractActor.Receive;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Replaces Pekko's {@code ReceiveBuilder}, for the reason that {@link PortableCalls} gives. The
 * first matching case handles a message. Not thread-safe.
 */
public final class MessageCases {
  private PartialFunction<Object, BoxedUnit> cases = PartialFunction.empty();

  public <T> MessageCases match(Class<T> type, Consumer<T> handler) {
    return add(type, any -> true, handler);
  }

  public MessageCases matchEquals(Object message, Consumer<Object> handler) {
    return add(Object.class, message::equals, handler);
  }

  private <T> MessageCases add(Class<T> type, Predicate<T> condition, Consumer<T> handler) {
    PartialFunction<Object, BoxedUnit> next =
        PortableCalls.partial(
            type,
            condition,
            message -> {
              handler.accept(message);
              return BoxedUnit.UNIT;
            });
    cases = cases.orElse(next);
    return this;
  }

  public Receive build() {
    return new Receive(cases);
  }
}
