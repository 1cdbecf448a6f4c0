// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import java.util.Set;

/** Types that the starter's own serializer must know beside the events of the aggregates. */
record StoredTypes(Set<Class<?>> types) {}
