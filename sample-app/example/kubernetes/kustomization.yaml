# SPDX-License-Identifier: Apache-2.0
# Set the image and the three values for Cassandra. Holdfast's manual has all steps, in docs/operations/deploying.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orders
images:
  - name: service
    newName: registry.example.com/orders
    newTag: "1"
# A change gives a map a new name, and so rolls the deployment.
configMapGenerator:
  - name: holdfast-environment
    literals:
      - CASSANDRA_CONTACT_POINT=cassandra.cassandra.svc.cluster.local:9042
      - CASSANDRA_DATACENTER=datacenter1
      - HOLDFAST_CASSANDRA_KEYSPACE=orders
      - JDK_JAVA_OPTIONS=-Dconfig.file=/config/node.conf
      - SECRETS=/secrets
  - name: holdfast-node
    files:
      - node.conf
      - schema.conf
      - schema-logback.xml
resources:
  - base
  - database-policy.yaml
  - schema-job.yaml
patches:
  - path: deployment.yaml
