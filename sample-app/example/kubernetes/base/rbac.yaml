# SPDX-License-Identifier: Apache-2.0
# Nodes find each other by asking the API server for the pods of their own namespace. They may do nothing else there.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: holdfast
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: holdfast-pod-reader
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: holdfast-pod-reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: holdfast-pod-reader
subjects:
  - kind: ServiceAccount
    name: holdfast
