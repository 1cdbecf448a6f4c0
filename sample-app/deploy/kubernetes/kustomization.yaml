# SPDX-License-Identifier: Apache-2.0
# kubectl apply -k sample-app/deploy/kubernetes. Set the image, the namespace and Cassandra's address (node.conf) for your cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../../example/kubernetes/base
patches:
  - path: deployment.yaml
configMapGenerator:
  # A change gives the map a new name, and so rolls the deployment.
  - name: holdfast-node
    files:
      - node.conf
images:
  - name: service
    newName: holdfast-sample-app
    newTag: 0.1.0-SNAPSHOT
