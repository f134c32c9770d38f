#!/usr/bin/env bash
# Usage: pack.sh DIRECTORY...
# actions/upload-artifact uploads nothing if one file has a name that Windows forbids, or cannot be read as a
# file, and a node may give its files any name. This script moves such files into an archive in each directory.
# The action also follows links, and needs names in UTF-8, so a node's links and non-ASCII names go there too.
set -uo pipefail
export LC_ALL=C

list=$(mktemp)
trap 'rm -f "$list"' EXIT
for directory; do
  [ -d "$directory" ] || continue
  (
    cd "$directory" || exit
    find . \( -name $'*[":<>|*?\r\n]*' -o ! \( -type f -o -type d -o -type l \) \
      -o -path '*/data/*' \( -type l -o -name '*[! -~]*' \) \) -prune -print0 >"$list"
    [ -s "$list" ] || exit 0
    number=1
    while [ -e "packed-files-$number.tar.gz" ]; do number=$((number + 1)); done
    # The other files matter more than these, so these are removed even if tar fails.
    tar -czf "packed-files-$number.tar.gz" --null -T "$list"
    xargs -0 rm -rf -- <"$list"
    echo "faultline: files that an artifact cannot have are in $directory/packed-files-$number.tar.gz"
  )
done
