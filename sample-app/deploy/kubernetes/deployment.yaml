# SPDX-License-Identifier: Apache-2.0
# The additions of the sample application to the base.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast
spec:
  selector:
    matchLabels:
      app: holdfast
  template:
    spec:
      containers:
        - name: node
          env:
            - name: HOLDFAST_CONFIG
              value: /config/node.conf
            - name: HOLDFAST_LOG
              value: json
            # kubectl -n holdfast create secret generic holdfast --from-literal=token=… --from-literal=cassandra-username=… …
            - name: HOLDFAST_TOKEN
              valueFrom:
                secretKeyRef:
                  name: holdfast
                  key: token
            - name: CASSANDRA_USERNAME
              valueFrom:
                secretKeyRef:
                  name: holdfast
                  key: cassandra-username
            - name: CASSANDRA_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: holdfast
                  key: cassandra-password
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 6Gi # imports wait here while they are checked
