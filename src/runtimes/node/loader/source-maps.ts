/** The source map that a compiled file links to, and the one that debuggers get for an evaluated script. */
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import type { Insertions } from './coverage-probes.ts';

const LINK = /^\/\/[#@] sourceMappingURL=(\S+)\s*(?![\s\S])/m;
const LINE_BREAK = /\r\n|[\n\r\u2028\u2029]/;
const TOKEN = /[\w$]+|\S/g;

/** Lines and columns count from 1. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The map that the user's own build has written for a file. */
export class LinkedMap {
  /** URLs. */
  readonly sources: readonly string[];
  readonly contents: readonly (string | null)[];
  readonly #map: SourceMap;

  /** Undefined if the file links to no map, or to one that is missing or malformed, as Node has it. */
  static of(file: string, text: string): LinkedMap | undefined {
    const link = LINK.exec(text)?.[1];
    if (link === undefined) return undefined;
    try {
      const inline = /^data:[^,]*;base64,(.*)$/.exec(link)?.[1];
      const url = new URL(inline === undefined ? link : '', pathToFileURL(file));
      const json = inline === undefined ? readFileSync(url) : Buffer.from(inline, 'base64');
      return new LinkedMap(JSON.parse(json.toString()), url);
    } catch {
      return undefined;
    }
  }

  private constructor(payload: SourceMapPayload, url: URL) {
    const root = payload.sourceRoot ? payload.sourceRoot.replace(/\/?$/, '/') : '';
    const sources = payload.sources.map((source) => new URL(root + source, url).href);
    this.sources = sources;
    this.contents = sources.map((_, i) => payload.sourcesContent?.[i] ?? contentOf(sources[i]!));
    this.#map = new SourceMap({ ...payload, sources });
  }

  /** The index of the source, the line and the column. All count from 0. */
  find(line: number, column: number): [source: number, line: number, column: number] | undefined {
    const entry = this.#map.findEntry(line, column) as Partial<SourceMapping>;
    if (entry.generatedLine !== line || entry.originalSource === undefined) return undefined;
    return [this.sources.indexOf(entry.originalSource), entry.originalLine!, entry.originalColumn!];
  }

  /** Undefined for generated code, and for a source that is no file. */
  locate({ line, column }: SourceLocation): SourceLocation | undefined {
    const found = this.find(line - 1, column - 1);
    const url = found && this.sources[found[0]];
    if (found === undefined || !url?.startsWith('file:///')) return undefined;
    return { file: fileURLToPath(url), line: found[1] + 1, column: found[2] + 1 };
  }
}

function contentOf(url: string): string | null {
  try {
    return readFileSync(new URL(url), 'utf8');
  } catch {
    return null;
  }
}

/** esbuild would follow an inline map, and so give the lines of one file with the name of another. */
export function withoutLink(text: string): string {
  return text.replace(LINK, '');
}

export interface EvaluatedScript {
  readonly file: string;
  readonly text: string;
  /** From the transformed code to `text`, as JSON. Null if the text is evaluated as it is. */
  readonly sourceMap: string | null;
  readonly insertions: Insertions | undefined;
  /** The length of the wrapper, which precedes the first line. */
  readonly headLength: number;
}

/** The comment with which a debugger gets from the script to the files that the user edits. */
export function inlineMapOf({ file, text, sourceMap, insertions, headLength }: EvaluatedScript): string {
  const linked = LinkedMap.of(file, text);
  const lines: SourceMapSegment[][] =
    sourceMap === null
      ? text
          .split(LINE_BREAK)
          .map((each, i) => Array.from(each.matchAll(TOKEN), (m) => [m.index, 0, i, m.index]))
      : decode(JSON.parse(sourceMap).mappings);
  const mappings = lines.map((segments, i) =>
    segments.map((segment): SourceMapSegment => {
      let column = segment[0] + (i === 0 ? headLength : 0);
      for (const [at, length] of insertions?.get(i + 1) ?? []) if (at <= segment[0] + 1) column += length;
      if (segment.length === 1) return [column];
      const origin = linked === undefined ? [0, segment[2], segment[3]] : linked.find(segment[2], segment[3]);
      return [column, ...(origin ?? [])] as SourceMapSegment;
    }),
  );
  const map = {
    version: 3,
    sources: linked?.sources ?? [pathToFileURL(file).href],
    sourcesContent: linked?.contents ?? [text],
    names: [],
    mappings: encode(mappings),
  };
  return `//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`;
}
