# SPDX-License-Identifier: Apache-2.0
# Three nodes of any service, in a namespace of their own. An overlay sets the namespace and the image "service", and
# adds the config map holdfast-node.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - rbac.yaml
  - deployment.yaml
  - service.yaml
  - pod-disruption-budget.yaml
  - network-policy.yaml
