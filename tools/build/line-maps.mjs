/**
 * Writes the table from which `explain` finds the TypeScript lines of the code that runs in simulated nodes.
 * The source maps of that code take megabytes, so the package has only the points at which the line changes.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { decode, encode } from '@jridgewell/sourcemap-codec';

const NODE_CODE = /^(targets|src\/env)\/.*\.js\.map$/;

export function writeLineMaps(dist) {
  const files = readdirSync(dist, { recursive: true })
    .map((file) => file.split(path.sep).join('/'))
    .filter((file) => NODE_CODE.test(file));
  const entries = files.sort().map((file) => {
    const { mappings } = JSON.parse(readFileSync(path.join(dist, file), 'utf8'));
    return [file.replace(/\.map$/, ''), encode(decode(mappings).map(lineChanges))];
  });
  const table = JSON.stringify(Object.fromEntries(entries));
  writeFileSync(path.join(dist, 'bundle/line-maps.json.gz'), gzipSync(table));
}

/** The first segment moves to column 0, which compresses better. */
function lineChanges(segments) {
  return segments
    .filter(([, , line], i) => line !== segments[i - 1]?.[2])
    .map(([column, , line], i) => [i === 0 ? 0 : column, 0, line, 0]);
}
