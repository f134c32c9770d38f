#!/usr/bin/env bash
# Copies what the next night needs from faultline-night to faultline-previous. It is a script of its own,
# because a job that is cancelled or times out does not reach the end of run.sh.
set -euo pipefail

out=faultline-night
previous=faultline-previous

if [ -f "$out/outcome.json" ]; then
  files=(outcome.json)
elif [ -f "$out/suite.json" ] && { [ -f "$out/previous.json" ] || [ ! -d "$previous" ]; }; then
  # The next night computes the history of an interrupted night from these files.
  files=(suite.json results.jsonl previous.json triage.json)
else
  # The night stopped before it had read the history, which therefore stays as it is.
  exit 0
fi
mkdir -p "$previous"
rm -f "$previous"/{outcome.json,suite.json,results.jsonl,previous.json,triage.json}
for file in "${files[@]}"; do
  if [ -f "$out/$file" ]; then cp "$out/$file" "$previous/"; fi
done
