// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import io.holdfast.cassandra.SessionSetup;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Replaces Boot's builder of sessions with {@link SessionSetup#sessionBuilder}, and keeps all that
 * was set on it. Boot's customizers cannot change the class of the builder. A subclass is the
 * application's own choice, and stays.
 */
final class SessionBuilders implements BeanPostProcessor {
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean.getClass() != CqlSessionBuilder.class) {
      return bean;
    }
    CqlSessionBuilder corrected = SessionSetup.sessionBuilder();
    ReflectionUtils.shallowCopyFieldState(bean, corrected);
    return corrected;
  }
}
