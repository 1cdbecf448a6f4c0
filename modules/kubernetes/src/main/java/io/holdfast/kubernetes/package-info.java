// SPDX-License-Identifier: Apache-2.0
/** Runs a service on Kubernetes. Begin with {@link io.holdfast.kubernetes.KubernetesNode}. */
@NullMarked
package io.holdfast.kubernetes;

import org.jspecify.annotations.NullMarked;
