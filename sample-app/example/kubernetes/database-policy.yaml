# SPDX-License-Identifier: Apache-2.0
# Lets the nodes also reach PostgreSQL. Narrow it to its pods or addresses, and add all else that the service calls.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: database
spec:
  podSelector:
    matchLabels:
      app: holdfast
  policyTypes: [Egress]
  egress:
    - ports:
        - port: 5432
