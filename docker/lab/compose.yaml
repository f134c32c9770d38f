# A complete lab: a control node, five plain SSH hosts, Prometheus, Grafana and Jaeger.
#
#   npm run build
#   docker compose -f docker/lab/compose.yaml up --build --detach
#   docker compose -f docker/lab/compose.yaml exec control faultline test raft --config lab.yaml --nemesis all
#   docker compose -f docker/lab/compose.yaml exec control faultline export latest --endpoint http://jaeger:4318
#
# Grafana is at http://localhost:3000 and Jaeger at http://localhost:16686, without a login. Reports are in the
# "runs" directory next to this file. Without registry access, docker/base-image.sh builds the base image;
# Prometheus, Grafana and Jaeger must be pulled.

x-machine: &machine
  build:
    context: ../..
    dockerfile: docker/Dockerfile
    target: host
  depends_on:
    keys:
      condition: service_completed_successfully
  # For fault injection: the packet filter, and file systems on loop devices.
  volumes: ['keys:/keys:ro', '/dev:/dev']
  cap_add: [NET_ADMIN, SYS_ADMIN]
  security_opt: ['apparmor:unconfined']
  device_cgroup_rules: ['b 7:* rwm', 'c 10:237 rwm']

services:
  # Generates the login key and the host key, once.
  keys:
    build:
      context: ../..
      dockerfile: docker/Dockerfile
      target: control
    command:
      - sh
      - -ec
      - |
        [ -f /keys/known_hosts ] && exit
        for key in login host; do ssh-keygen -q -t ed25519 -N '' -f /keys/$$key; done
        echo "n1,n2,n3,n4,n5 $$(cut -d ' ' -f 1,2 /keys/host.pub)" >/keys/known_hosts
    volumes: ['keys:/keys']

  control:
    build:
      context: ../..
      dockerfile: docker/Dockerfile
      target: control
    depends_on: [n1, n2, n3, n4, n5]
    volumes: ['keys:/keys:ro', './runs:/lab/runs', './lab.yaml:/lab/lab.yaml:ro']

  n1: *machine
  n2: *machine
  n3: *machine
  n4: *machine
  n5: *machine

  prometheus:
    image: prom/prometheus:v2.55.1
    command: ['--config.file=/etc/prometheus/prometheus.yml', '--storage.tsdb.retention.time=2d']
    volumes: ['./prometheus.yml:/etc/prometheus/prometheus.yml:ro', './runs:/runs:ro']
    ports: ['127.0.0.1:9090:9090']

  grafana:
    image: grafana/grafana:11.4.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/faultline.json
      # Grafana contacts nothing but Prometheus.
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: 'false'
      GF_PLUGINS_PREINSTALL_DISABLED: 'true'
      GF_PLUGINS_PUBLIC_KEY_RETRIEVAL_DISABLED: 'true'
      GF_NEWS_NEWS_FEED_ENABLED: 'false'
    volumes:
      - ./grafana/datasource.yaml:/etc/grafana/provisioning/datasources/faultline.yaml:ro
      - ./grafana/folder.yaml:/etc/grafana/provisioning/dashboards/faultline.yaml:ro
      - ./grafana/dashboard.json:/var/lib/grafana/dashboards/faultline.json:ro
    ports: ['127.0.0.1:3000:3000']

  # Traces are held in memory, and the oldest are evicted.
  jaeger:
    image: jaegertracing/all-in-one:1.62.0
    environment:
      COLLECTOR_OTLP_HTTP_HOST_PORT: 0.0.0.0:4318
      # A run arrives in one burst, and spans that overflow the queue are dropped without an error.
      COLLECTOR_QUEUE_SIZE: '200000'
      MEMORY_MAX_TRACES: '200000'
    ports: ['127.0.0.1:16686:16686', '127.0.0.1:4318:4318']

volumes:
  keys:
