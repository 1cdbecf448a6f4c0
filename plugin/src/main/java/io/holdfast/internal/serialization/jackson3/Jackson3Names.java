// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.util.ClassUtil;

/** Tells Jackson 2 under which names Jackson 3 stores properties. */
public final class Jackson3Names {
  private Jackson3Names() {}

  /** The translation of the class's {@code JsonNaming}, if it is one of Jackson's own. */
  public static Optional<UnaryOperator<String>> of(AnnotatedClass type) {
    JsonNaming naming = type.getAnnotation(JsonNaming.class);
    if (naming == null || naming.value().getEnclosingClass() != PropertyNamingStrategies.class) {
      return Optional.empty();
    }
    PropertyNamingStrategy strategy = ClassUtil.createInstance(naming.value(), true);
    return Optional.of(name -> strategy.nameForField(null, null, name));
  }
}
