# SPDX-License-Identifier: Apache-2.0
# Three nodes, one Cassandra, Prometheus and Grafana, to be reached from this machine only:
#   export HOLDFAST_TOKEN=$(openssl rand -hex 24)
#   docker compose -f sample-app/deploy/docker-compose.yml up --build --detach
# The page is at http://127.0.0.1:8080 (8081, 8082), Grafana at http://127.0.0.1:3000.
name: holdfast

x-node: &node
  build:
    context: ../..
    dockerfile: sample-app/deploy/Dockerfile
  image: holdfast-sample-app:0.1.0-SNAPSHOT
  depends_on:
    cassandra:
      condition: service_healthy
  environment: &environment
    HOLDFAST_CONFIG: /config/node.conf
    HOLDFAST_TOKEN: ${HOLDFAST_TOKEN:?set it to a secret, which the API and the page ask for}
  # Imports wait in /tmp. As a tmpfs, it would count towards mem_limit.
  volumes: ["./compose/node.conf:/config/node.conf:ro", /tmp]
  restart: unless-stopped
  # More than the phases of a coordinated shutdown.
  stop_grace_period: 90s
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  mem_limit: 1g
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/$$HOSTNAME/7626 && printf 'GET /ready HTTP/1.0\r\nHost:localhost\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 3s
    retries: 3
    start_period: 120s

services:
  cassandra:
    image: cassandra:5.0
    # Acknowledges a write only when it is on disk. The image has no variables for these settings.
    command:
      - bash
      - -c
      - >-
        sed -i -e 's/^commitlog_sync:.*/commitlog_sync: group/'
        -e 's/^commitlog_sync_period:.*/commitlog_sync_group_window: 1ms/'
        -e 's/^concurrent_writes:.*/concurrent_writes: 128/'
        /etc/cassandra/cassandra.yaml && exec docker-entrypoint.sh cassandra -f
    environment:
      CASSANDRA_DC: datacenter1
      CASSANDRA_ENDPOINT_SNITCH: GossipingPropertyFileSnitch
      MAX_HEAP_SIZE: 1G
      HEAP_NEWSIZE: 200M
    volumes: ["cassandra:/var/lib/cassandra"]
    restart: unless-stopped
    healthcheck:
      test: [CMD, cqlsh, -e, DESCRIBE KEYSPACES]
      interval: 10s
      timeout: 10s
      retries: 12
      start_period: 60s

  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *environment
      HOLDFAST_HTTP_ADVERTISED_ADDRESS: http://127.0.0.1:8080
    ports: ["127.0.0.1:8080:8080"]

  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *environment
      HOLDFAST_HTTP_ADVERTISED_ADDRESS: http://127.0.0.1:8081
    ports: ["127.0.0.1:8081:8080"]

  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *environment
      HOLDFAST_HTTP_ADVERTISED_ADDRESS: http://127.0.0.1:8082
    ports: ["127.0.0.1:8082:8080"]

  prometheus:
    image: prom/prometheus:v3.5.0
    volumes:
      - ./prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/holdfast-alerts.yml:/etc/prometheus/holdfast-alerts.yml:ro
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/holdfast.json
    volumes:
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/holdfast.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/holdfast.yml:ro
      - ./grafana/holdfast.json:/etc/grafana/dashboards/holdfast.json:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  cassandra:
