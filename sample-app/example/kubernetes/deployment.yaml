# SPDX-License-Identifier: Apache-2.0
# The additions of this service to base/deployment.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast
spec:
  selector:
    matchLabels:
      app: holdfast
  template:
    metadata:
      annotations:
        prometheus.io/path: /actuator/prometheus
    spec:
      # Above Spring's four phases of 30 s, and the pause before them.
      terminationGracePeriodSeconds: 130
      containers:
        - name: node
          envFrom:
            - configMapRef:
                name: holdfast-environment
          env:
            - name: SPRING_DATASOURCE_URL
              valueFrom:
                secretKeyRef:
                  name: database
                  key: url
            # Replicas that run schema.sql at the same time would collide.
            - name: SPRING_SQL_INIT_MODE
              value: never
          # Whole folders: Kubernetes would not update a file that is mounted with subPath.
          volumeMounts:
            - name: cassandra
              mountPath: /secrets/cassandra
              readOnly: true
            - name: cassandra-tls
              mountPath: /secrets/cassandra-tls
              readOnly: true
            - name: node-tls
              mountPath: /secrets/node-tls
              readOnly: true
      volumes:
        - name: cassandra
          secret:
            secretName: cassandra-node
        - name: cassandra-tls
          secret:
            secretName: cassandra-tls
        - name: node-tls
          secret:
            secretName: node-tls
