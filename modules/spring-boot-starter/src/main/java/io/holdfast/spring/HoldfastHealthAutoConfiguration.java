// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Import;

/** The health indicator {@code holdfast}. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnBean(ActorSystem.class)
@Import({HealthOfBoot3.class, HealthOfBoot4.class})
public final class HoldfastHealthAutoConfiguration {}
