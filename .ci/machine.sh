# Sourced by .ci/run. Provides the programs and the container engine that the tests of real deployments need.
# An existing engine is used as is. Otherwise, as root on a system with apt, a temporary engine is started,
# with its data in a temporary directory. Tests whose requirements cannot be met are skipped and reported.

engine_dir=

no_engine() {
  echo "!!! NO CONTAINER ENGINE: what runs in containers is NOT TESTED ($1)"
}

engine_answers() {
  docker version >/dev/null 2>&1
}

can_install() {
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null
}

# For network namespaces, packet filters, clock and disk faults, and SSH hosts.
install_tools() {
  if can_install && install_packages iproute2 iptables libfaketime e2fsprogs openssh-client openssh-server; then return; fi
  echo '!!! Programs may be missing that some deployments need; what cannot run is NOT TESTED'
}

# The build compiles the tracer, and the simulator, unlike a real deployment, installs no servers.
install_native_tools() {
  if type cc redis-server etcd >/dev/null 2>&1; then return; fi
  if can_install && install_packages gcc libc6-dev redis-server etcd-server; then return; fi
  echo '!!! NO C COMPILER, Redis or etcd: native programs in the simulator are NOT TESTED'
}

install_kubectl() {
  if command -v kubectl >/dev/null || { can_install && install_packages kubernetes-client; }; then return; fi
  echo '!!! NO KUBECTL: the operator is NOT TESTED with it'
}

install_postgres() {
  if compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; then return; fi
  if can_install && install_packages postgresql; then return; fi
  echo '!!! NO POSTGRESQL: a service with its database is NOT TESTED'
}

install_psycopg() {
  if /usr/bin/python3 -c 'import psycopg2' 2>/dev/null; then return; fi
  if can_install && install_packages python3-psycopg2; then return; fi
  echo '!!! NO PSYCOPG2: a Python service with its database is NOT TESTED'
}

# For the browser tests; Chrome works too.
install_browser() {
  if command -v chromium >/dev/null || command -v google-chrome >/dev/null; then return; fi
  if can_install && install_packages chromium; then return; fi
  echo '!!! NO CHROMIUM: pages are NOT TESTED in a browser'
}

# install_from_conda PROGRAM PACKAGE USE, for programs that Debian lacks or links dynamically. The prefix goes last
# in PATH, so that its libraries' tools shadow nothing.
install_from_conda() {
  local prefix=$PWD/.cache/${2%%=*}
  export PATH=$PATH:$prefix/bin
  if command -v "$1" >/dev/null; then return; fi
  if command -v micromamba >/dev/null &&
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "$2" >/dev/null; then return; fi
  echo "!!! NO $1, and micromamba did not install it: $3 is NOT TESTED"
}

# conda-forge's Prometheus lacks promtool. Debian's is only unpacked: its server is linked dynamically, and must not
# shadow the static one. Newer releases have a package for promtool alone.
install_promtool() {
  local prefix=$PWD/.cache/promtool
  export PATH=$PATH:$prefix/bin
  if command -v promtool >/dev/null; then return; fi
  if can_install && mkdir -p "$prefix/bin" && (
    cd "$prefix" && apt-get update && { apt-get download promtool || apt-get download prometheus; } &&
      dpkg --extract ./*.deb unpacked && mv unpacked/usr/bin/promtool bin/ && rm -r ./*.deb unpacked
  ) >/dev/null 2>&1; then return; fi
  echo '!!! NO PROMTOOL: the unit tests of the alert rules are NOT TESTED'
}

# For the confined cluster of test/kubernetes. containerd and runc come with the container engine.
# The release of Kubernetes is one that was tried with Debian 12's containerd 1.6.
install_kubernetes() {
  install_from_conda kubelet kubernetes=1.34 'Kubernetes'
  install_from_conda coredns coredns 'Kubernetes'
  # Debian's kubectl is too old for this cluster.
  export PATH=$PWD/.cache/kubernetes/bin:$PATH
  if can_install && install_packages containernetworking-plugins catatonit openssl; then return; fi
  echo '!!! The CNI plug-ins and catatonit may be missing: Kubernetes is then NOT TESTED'
}

install_nightly_programs() {
  if ! command -v javac >/dev/null && ! { can_install && install_packages default-jdk-headless; }; then
    echo '!!! NO JDK: the replay of the JVM is NOT TESTED'
  fi
  install_promtool
  install_from_conda go go-nocgo 'Go in the simulator'
  install_from_conda prometheus prometheus "the clusters' monitoring"
  install_kubernetes
  if ! { can_install && install_packages beanstalkd influxdb mosquitto strace; }; then
    echo '!!! beanstalkd, InfluxDB and Mosquitto may be missing: their findings are then NOT TESTED'
  fi
  if ! [ -x /usr/sbin/mariadbd ] && ! { can_install && install_packages mariadb-server; }; then
    echo '!!! NO MARIADB: its ready-made role is NOT TESTED'
  fi
  if can_install && install_packages nats-server redis-sentinel; then return; fi
  echo '!!! NATS and Redis Sentinel may be missing: they are then NOT TESTED in the simulator'
}

# The plug-in of the docker command is used where it exists. Debian 12 has only Compose 1, which is too old.
install_compose() {
  local prefix=$PWD/.cache/compose
  if docker compose version >/dev/null 2>&1; then return; fi
  if docker-compose version --short 2>/dev/null | grep -qv '^v\?1\.'; then return; fi
  if [ -x "$prefix/bin/docker-compose" ] || { command -v micromamba >/dev/null &&
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge 'docker-compose>=2' >/dev/null; }; then
    # Only this program is prepended to PATH, to shadow Compose 1.
    mkdir -p "$prefix/only" && ln -sf ../bin/docker-compose "$prefix/only/"
    export PATH=$prefix/only:$PATH
    return
  fi
  echo '!!! NO DOCKER COMPOSE, and micromamba did not install it: Compose projects are NOT TESTED'
}

start_engine() {
  if engine_answers; then return; fi
  if ! can_install; then
    no_engine 'none answers, and to install one takes root and apt'
    return
  fi
  # Some distributions package the command separately.
  if ! install_packages docker.io debootstrap || ! { command -v docker >/dev/null || install_packages docker-cli; }; then
    no_engine 'it could not be installed'
    return
  fi
  engine_dir=$(mktemp -d)
  export DOCKER_HOST=unix://$engine_dir/docker.sock
  dockerd --host "$DOCKER_HOST" --data-root "$engine_dir/data" --exec-root "$engine_dir/exec" \
    --pidfile "$engine_dir/pid" --bridge none >"$engine_dir/log" 2>&1 &
  engine_pid=$!
  for _ in $(seq 120); do
    if engine_answers; then return; fi
    if ! kill -0 "$engine_pid" 2>/dev/null; then break; fi
    sleep 0.5
  done
  no_engine "dockerd does not run here: $(grep -v level=info "$engine_dir/log" | tail -n 1)"
}

# Installs the missing packages. A policy-rc.d file stops them from starting services.
install_packages() {
  if dpkg --status "$@" >/dev/null 2>&1; then return; fi
  local policy=/usr/sbin/policy-rc.d status=0
  if [ -e "$policy" ]; then policy=; else printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy"; fi
  { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"; } \
    >/dev/null || status=1
  if [ -n "$policy" ]; then rm "$policy"; fi
  return "$status"
}

# Prebuilds the slow layers of the node image in the background, so that the tests find them cached.
prepare_image() {
  bash docker/base-image.sh &&
    DOCKER_BUILDKIT=0 docker build --network host --target machine --file docker/Dockerfile . >/dev/null 2>&1
}

stop_engine() {
  if [ -z "$engine_dir" ]; then return; fi
  kill "$engine_pid" 2>/dev/null && wait "$engine_pid" || true
  # The engine leaves mounts behind.
  awk -v dir="$engine_dir/" 'index($2, dir) == 1 { print $2 }' /proc/mounts | sort -r | xargs -r umount
  rm -rf --one-file-system "$engine_dir"
}
