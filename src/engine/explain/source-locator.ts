/** Maps positions in a compiled module to its source. */
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { Locate } from '../../rca/instrument/instrument.ts';

const DIST = fileURLToPath(new URL('../../..', import.meta.url));
/** Written by tools/build/line-maps.mjs, because the published package has no room for source maps. */
const LINE_MAPS = path.join(DIST, 'bundle/line-maps.json.gz');

let lineMappings: Readonly<Record<string, string>> | undefined;

/** The positions stay as they are if the module has no source map. */
export function sourceLocatorOf(code: string, file: string): Locate {
  return locatorOf(linkedMapOf(code, file) ?? lineMapOf(file), file);
}

export function locatorOf(map: SourceMap | null, file: string): Locate {
  return (line, column) => {
    const entry = map?.findEntry(line - 1, column);
    if (entry === undefined || !('originalSource' in entry) || entry.originalSource === undefined)
      return { file, line, column };
    const source = path.resolve(path.dirname(file), entry.originalSource);
    return { file: source, line: entry.originalLine + 1, column: entry.originalColumn };
  };
}

/** Null for a map that is missing or malformed, which Node ignores too. */
function linkedMapOf(code: string, file: string): SourceMap | null {
  const link = /\/\/# sourceMappingURL=(\S+)\s*$/.exec(code)?.[1];
  if (link === undefined) return null;
  const inline = /^data:[^,]*;base64,(.*)$/.exec(link)?.[1];
  try {
    const json =
      inline === undefined
        ? readFileSync(path.resolve(path.dirname(file), link))
        : Buffer.from(inline, 'base64');
    return new SourceMap(JSON.parse(json.toString()));
  } catch {
    return null;
  }
}

/** A map without columns, for the modules of faultline that run in simulated nodes. Null for other files. */
export function lineMapOf(file: string): SourceMap | null {
  const name = path.relative(DIST, file).split(path.sep).join('/');
  if (name.startsWith('..') || !existsSync(LINE_MAPS)) return null;
  lineMappings ??= JSON.parse(gunzipSync(readFileSync(LINE_MAPS)).toString());
  const mappings = lineMappings![name];
  if (mappings === undefined) return null;
  const sources = [path.join(DIST, '..', name.replace(/\.js$/, '.ts'))];
  return new SourceMap({ version: 3, sources, names: [], mappings } as unknown as SourceMapPayload);
}
