# Any of the ten bundled systems as a three-node cluster, with Prometheus and Grafana. In this directory, after
# "npm run build":
#
#   export SYSTEM=raft
#   docker compose up --build --wait
#   docker compose exec n1 ctl status
#
# docs/guides/running-a-system.md has the details. Nothing is authenticated, so ports are published on loopback only.
name: faultline-${SYSTEM:?set SYSTEM to raft, kv, log, stream, cache, limiter, crdt, scheduler, operator or lab}

x-environment: &environment
  CLUSTER: >-
    {"target": "${SYSTEM}", "settings": ${SETTINGS:-null}, "addresses": {
    "n1": {"host": "n1", "port": 7000}, "n2": {"host": "n2", "port": 7000}, "n3": {"host": "n3", "port": 7000}}}

x-service: &service
  restart: unless-stopped
  # Only service names resolve, so the lookup of a stopped node fails at once.
  dns: 127.0.0.1

x-process: &process
  <<: *service
  build: { context: ../.., dockerfile: docker/cluster/Dockerfile }
  init: true
  cap_drop: [ALL]

x-node: &node
  <<: *process
  command:
    - sh
    - -c
    - >-
      exec node --min-semi-space-size=16 --initial-old-space-size=128
      /opt/faultline/dist/src/host/standalone.js "$$CLUSTER" "$$FAULTLINE_NODE" /data
  healthcheck:
    test:
      - CMD
      - node
      - -e
      - "http.get('http://' + process.env.FAULTLINE_NODE + ':7001/ready', (r) => process.exit(r.statusCode === 200 ? 0 : 1))"
    interval: 5s
    timeout: 10s
    start_period: 60s

services:
  n1:
    <<: *node
    environment: { <<: *environment, FAULTLINE_NODE: n1 }
    volumes: ['n1:/data']
  n2:
    <<: *node
    environment: { <<: *environment, FAULTLINE_NODE: n2 }
    volumes: ['n2:/data']
  n3:
    <<: *node
    environment: { <<: *environment, FAULTLINE_NODE: n3 }
    volumes: ['n3:/data']

  # The Kubernetes API of the operator system, for kubectl: "docker compose up --wait gateway".
  gateway:
    <<: *process
    profiles: [gateway]
    environment: *environment
    command: [sh, -c, 'exec node /opt/faultline/dist/src/host/gateway.js "$$CLUSTER" 8001 0.0.0.0']
    depends_on:
      n1: { condition: service_healthy }
    healthcheck:
      test: [CMD, node, -e, "http.get('http://127.0.0.1:8001/api', (r) => process.exit(r.statusCode === 200 ? 0 : 1))"]
      interval: 5s
      timeout: 10s
      start_period: 60s
    ports: ['127.0.0.1:${GATEWAY_PORT:-8001}:8001']

  prometheus:
    <<: *service
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.55.1}
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      # Prometheus serves the runbooks that its alerts link to.
      - --web.user-assets=/etc/prometheus/runbooks
      - --web.external-url=http://localhost:${PROMETHEUS_PORT:-9090}
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts.yml:/etc/prometheus/alerts.yml:ro
      - ./runbooks:/etc/prometheus/runbooks:ro
      - prometheus:/prometheus
    ports: ['127.0.0.1:${PROMETHEUS_PORT:-9090}:9090']

  grafana:
    <<: *service
    image: ${GRAFANA_IMAGE:-grafana/grafana:11.4.0}
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/nodes.json
      # Grafana contacts nothing but Prometheus.
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: 'false'
      GF_PLUGINS_PREINSTALL_DISABLED: 'true'
      GF_PLUGINS_PUBLIC_KEY_RETRIEVAL_DISABLED: 'true'
      GF_NEWS_NEWS_FEED_ENABLED: 'false'
    volumes:
      - ../lab/grafana/datasource.yaml:/etc/grafana/provisioning/datasources/faultline.yaml:ro
      - ../lab/grafana/folder.yaml:/etc/grafana/provisioning/dashboards/faultline.yaml:ro
      - ./dashboards/nodes.json:/var/lib/grafana/dashboards/nodes.json:ro
      - type: bind
        source: ./dashboards/${SYSTEM}.json
        target: /var/lib/grafana/dashboards/system.json
        read_only: true
        bind: { create_host_path: false }
    ports: ['127.0.0.1:${GRAFANA_PORT:-3000}:3000']

volumes:
  n1:
  n2:
  n3:
  prometheus:
