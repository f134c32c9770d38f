# Sourced by .ci/run. Provides the container engine that the tests of real deployments need. An existing engine
# is used as is. Otherwise a temporary engine is started, with its data in a temporary directory.
# `node .ci/install.mjs realtime` installs the engine.

engine_dir=

engine_answers() {
  docker version >/dev/null 2>&1
}

start_engine() {
  if engine_answers; then return; fi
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
  echo "dockerd does not run here: $(grep -v level=info "$engine_dir/log" | tail -n 1)" >&2
  return 1
}

# Prebuilds the slow layers of the node image in the background, so that the tests find them cached.
prepare_image() {
  bash docker/base-image.sh &&
    DOCKER_BUILDKIT=0 docker build --network host --target machine --file docker/Dockerfile . >/dev/null
}

# Waits for the job of prepare_image, and adds the compiled files. Otherwise each of the tests that start
# together would build the same image.
finish_image() {
  wait "$1" && node --input-type=module --eval "
    import { connectEngine } from './dist/src/deployments/docker/engine.js';
    import { nodeImage } from './dist/src/deployments/docker/image.js';
    await nodeImage(await connectEngine(), () => {});"
}

stop_engine() {
  if [ -z "$engine_dir" ]; then return; fi
  kill "$engine_pid" 2>/dev/null && wait "$engine_pid" || true
  # The engine leaves mounts behind.
  awk -v dir="$engine_dir/" 'index($2, dir) == 1 { print $2 }' /proc/mounts | sort -r | xargs -r umount
  rm -rf --one-file-system "$engine_dir"
}
