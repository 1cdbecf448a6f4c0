// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.Props;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.Source;
import scala.PartialFunction;
import scala.reflect.ClassTag;
import scala.runtime.AbstractPartialFunction;

/**
 * Replaces methods of Pekko's Java API that take other function types in Pekko 2 than in Pekko 1. A
 * compiled call of such a method links with only one of the two.
 */
public final class PortableCalls {
  private PortableCalls() {}

  /** Replaces {@code Props.create}. */
  public static <A extends Actor> Props props(Class<A> type, Supplier<A> actor) {
    return Props.<A>apply(actor::get, ClassTag.<A>apply(type));
  }

  /** Replaces {@code Source.fromMaterializer}. */
  public static <T> Source<T, NotUsed> fromAttributes(
      Function<Attributes, Source<T, NotUsed>> source) {
    return Source.fromGraph(
            org.apache.pekko.stream.scaladsl.Source.<T, NotUsed>fromMaterializer(
                (materializer, attributes) -> source.apply(attributes).asScala()))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  /** Replaces {@code RestartSettings.withRestartOn}. The constructor is private in Scala. */
  public static RestartSettings restartOn(RestartSettings settings, Predicate<Throwable> restarts) {
    return new RestartSettings(
        settings.minBackoff(),
        settings.maxBackoff(),
        settings.randomFactor(),
        settings.maxRestarts(),
        settings.maxRestartsWithin(),
        settings.logSettings(),
        restarts::test);
  }

  /** Replaces {@code PFBuilder}: a function for those values of a type that meet a condition. */
  public static <A, T extends A, R> PartialFunction<A, R> partial(
      Class<T> type, Predicate<T> condition, Function<T, R> function) {
    return new AbstractPartialFunction<>() {
      @Override
      public boolean isDefinedAt(A value) {
        return type.isInstance(value) && condition.test(type.cast(value));
      }

      @Override
      public R apply(A value) {
        return function.apply(type.cast(value));
      }
    };
  }
}
