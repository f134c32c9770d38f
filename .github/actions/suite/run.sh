#!/usr/bin/env bash
# The main step of action.yml; it also runs outside GitHub. Reads SUITE, SHARD, SHARDS, NIGHT and COMMAND from the
# environment, and writes the results to faultline-night and the history to faultline-previous. It always
# succeeds, so that the results are uploaded; the last step of the action exits with the output `code`.
set -uo pipefail

out=faultline-night
previous=faultline-previous
read -ra argv <<<"${COMMAND:-npx --no-install faultline}"

if [ -n "${SHARDS:-}" ] && [ -f "$SHARDS/suite.json" ]; then
  # A single artifact is downloaded without a directory of its own.
  argv+=(merge "$SHARDS")
elif [ -n "${SHARDS:-}" ]; then
  argv+=(merge "$SHARDS"/*/)
else
  argv+=(suite "$SUITE" --night "$NIGHT")
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
if [ -n "${SHARD:-}" ]; then
  argv+=(--shard "$SHARD" --results "$scratch/result.json")
else
  argv+=(--results "$scratch/result.json,$out/junit.xml,github")
fi
# The shards need the history too, because they retry its failures.
if [ -f "$previous/outcome.json" ] || [ -f "$previous/suite.json" ]; then argv+=(--previous "$previous"); fi

"${argv[@]}" --out "$out"
code=$?
# node and npx exit with 1 too, if they cannot start the command. Only faultline writes a result.
if [ "$code" -le 2 ] && [ ! -s "$scratch/result.json" ]; then code=255; fi
case $code in
  0) verdict=valid ;;
  1) verdict=invalid ;;
  2) verdict=unknown ;;
  *) verdict=failed ;;
esac
# The merge job reports the failures of all shards.
if [ -n "${SHARD:-}" ] && [ "$verdict" != failed ]; then code=0; fi
if [ -z "${SHARD:-}" ]; then bash "$(dirname "${BASH_SOURCE[0]}")/remember.sh"; fi
bash "$(dirname "${BASH_SOURCE[0]}")/pack.sh" "$out"
echo "faultline: the verdict is $verdict"
printf 'code=%s\nverdict=%s\n' "$code" "$verdict" >>"${GITHUB_OUTPUT:-/dev/null}"
