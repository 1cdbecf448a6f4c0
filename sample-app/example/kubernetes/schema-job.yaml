# SPDX-License-Identifier: Apache-2.0
# Creates Holdfast's missing tables before a rollout. Only this job has the role that may change the schema.
apiVersion: batch/v1
kind: Job
metadata:
  name: holdfast-schema
spec:
  backoffLimit: 3
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: schema
          image: service
          command:
            - java
            - -cp
            - /app/service.jar
            - -Dconfig.file=/config/schema.conf
            - -Dlogback.configurationFile=/config/schema-logback.xml
            - -Dloader.main=io.holdfast.cassandra.CreateSchema
            - org.springframework.boot.loader.launch.PropertiesLauncher
          envFrom:
            - configMapRef:
                name: holdfast-environment
          resources:
            requests:
              cpu: 500m
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /config
              readOnly: true
            - name: cassandra
              mountPath: /secrets/cassandra
              readOnly: true
            - name: cassandra-tls
              mountPath: /secrets/cassandra-tls
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: holdfast-node
        - name: cassandra
          secret:
            secretName: cassandra-operator
        - name: cassandra-tls
          secret:
            secretName: cassandra-tls
