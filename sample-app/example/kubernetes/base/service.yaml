# SPDX-License-Identifier: Apache-2.0
# For clients, inside the Kubernetes cluster only. An ingress in front of it should speak TLS.
apiVersion: v1
kind: Service
metadata:
  name: holdfast
  labels:
    app: holdfast
spec:
  selector:
    app: holdfast
  ports:
    - name: http
      port: 80
      targetPort: http
