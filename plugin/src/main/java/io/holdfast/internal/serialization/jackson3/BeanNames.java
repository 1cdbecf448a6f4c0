// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/** Names properties as Jackson 2 does: {@code getURL()} is {@code url}, not {@code URL}. */
final class BeanNames extends DefaultAccessorNamingStrategy.Provider {
  private static final long serialVersionUID = 1L;

  @Override
  public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
    return new Lowering(config, type, "set");
  }

  @Override
  public AccessorNamingStrategy forBuilder(
      MapperConfig<?> config, AnnotatedClass builder, BeanDescription built) {
    JsonPOJOBuilder given = builder.getAnnotation(JsonPOJOBuilder.class);
    return new Lowering(config, builder, given == null ? "with" : given.withPrefix());
  }

  @Override
  public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
    return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
      @Override
      protected @Nullable String stdManglePropertyName(String method, int prefixLength) {
        return lowered(method.substring(prefixLength));
      }
    };
  }

  private static @Nullable String lowered(String capitalized) {
    char[] name = capitalized.toCharArray();
    for (int i = 0; i < name.length && Character.isUpperCase(name[i]); i++) {
      name[i] = Character.toLowerCase(name[i]);
    }
    return name.length == 0 ? null : new String(name);
  }

  private static final class Lowering extends DefaultAccessorNamingStrategy {
    Lowering(MapperConfig<?> config, AnnotatedClass type, String setterPrefix) {
      super(config, type, setterPrefix, "get", "is", null);
    }

    @Override
    protected @Nullable String stdManglePropertyName(String method, int prefixLength) {
      return lowered(method.substring(prefixLength));
    }
  }
}
