#!/usr/bin/env bash
# Runs main.mjs, whose TypeScript imports Node 20 cannot load.
# The bundle is as deep in the checkout as they are.
set -eu
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
bundle=.cache/kubernetes-cluster/bundle/main.mjs
node_modules/.bin/esbuild test/kubernetes/cluster/main.mjs --bundle --packages=external --platform=node \
  --format=esm --log-level=warning --outfile=$bundle
exec node $bundle "$@"
