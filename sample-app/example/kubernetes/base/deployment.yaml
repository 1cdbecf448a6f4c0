# SPDX-License-Identifier: Apache-2.0
# A Deployment and no StatefulSet: a node keeps nothing, all that lasts is in Cassandra, and a node that comes back is a new one.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast
  labels:
    app: holdfast
    # Lets `kubectl apply` leave the nodes out until their schema exists.
    holdfast.io/step: rollout
spec:
  replicas: 3
  revisionHistoryLimit: 5
  # A new node is up before an old one leaves, so that streams move once in each step and capacity stays.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  # Time for shards to settle before the next node leaves.
  minReadySeconds: 15
  selector:
    matchLabels:
      app: holdfast
  template:
    metadata:
      labels:
        app: holdfast
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: holdfast
      # Above the sum of the phases of a coordinated shutdown, and the pause before it.
      terminationGracePeriodSeconds: 95
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: holdfast
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          # Without this, a rollout would count the pods that it replaces.
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app: holdfast
      containers:
        - name: node
          image: service
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Empty unless Kubernetes copies this label from the machine to the pod.
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
          ports:
            - name: http
              containerPort: 8080
            - name: remoting
              containerPort: 17355
            - name: management
              containerPort: 7626
          # Proxies learn only after a moment that the pod takes no more requests.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          # Ready: the application runs, it is a member of the cluster, and Cassandra answers. An update waits for this.
          readinessProbe:
            httpGet:
              path: /ready
              port: management
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 3
          # Alive: answers at all. Cassandra is no part of it, since a restart would not bring it back.
          livenessProbe:
            httpGet:
              path: /alive
              port: management
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          startupProbe:
            httpGet:
              path: /alive
              port: management
            periodSeconds: 2
            failureThreshold: 60
          resources:
            # No limit on the CPU: a node that is throttled for seconds looks dead to the others.
            requests:
              cpu: "2"
              memory: 1536Mi
            limits:
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /config
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: holdfast-node
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
