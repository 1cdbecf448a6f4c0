# SPDX-License-Identifier: Apache-2.0
# Who may talk to a node, and to whom it may talk. The kubelet's probes come from the machine itself and are not affected.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast
spec:
  podSelector:
    matchLabels:
      app: holdfast
  policyTypes: [Ingress, Egress]
  ingress:
    # Remoting and management have no authentication of their own: for nodes only.
    - from:
        - podSelector:
            matchLabels:
              app: holdfast
      ports:
        - port: remoting
        - port: management
        - port: http
    # The API and the metrics: for pods of namespaces that say so.
    - from:
        - namespaceSelector:
            matchLabels:
              holdfast.io/client: "true"
      ports:
        - port: http
  egress:
    - to:
        - podSelector:
            matchLabels:
              app: holdfast
      ports:
        - port: remoting
        - port: management
        - port: http
    # Names.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - port: 53
          protocol: UDP
        - port: 53
    # Cassandra. Narrow it to its pods or addresses.
    - ports:
        - port: 9042
    # The API server, for discovery. Narrow it to its address.
    - ports:
        - port: 443
        - port: 6443
