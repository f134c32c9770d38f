/** Reads the YAML files that a user names. Every error has the file and the line. */
import { readFileSync, statSync } from 'node:fs';
import type * as v from 'valibot';
import type * as Yaml from 'yaml';
import { BadInputError, messageOf } from '../core/errors.ts';
import { YAML_ALIASES_MAX, YAML_BYTES_MAX, YAML_DEPTH_MAX, YAML_VALUES_MAX } from '../core/limits.ts';
import { type FieldNamer, findProblem, type Path } from '../core/schema.ts';
import { noteInput } from '../input-files.ts';
import { currentPath } from './moved-paths.ts';

export interface YamlSource {
  readonly file: string;
  /** The option or argument that named the file. */
  readonly option: string;
  /** The code of errors in the file. */
  readonly code: string;
  /** The YAML itself, if the user gave it in place of a file. */
  readonly inline?: string;
}

export interface ParseOptions {
  /** Default: the last key of the path. */
  readonly nameOf?: FieldNamer;
  /** Shown when a field is missing. */
  readonly example?: string;
}

export interface YamlFile {
  readonly file: string;
  /** The content as plain data, with aliases and merge keys resolved; null if the file is empty. */
  readonly value: unknown;
  /** The line of the deepest part of the path that is written out in the file. */
  lineOf(path: Path): number;
  /** A number or boolean as it is spelled in the file (`1.10`); undefined for any other value. */
  typedText(path: Path): string | undefined;
  /** The content, if it conforms to the schema. Throws `BadInputError`. */
  parse<S extends v.GenericSchema>(schema: S, options?: ParseOptions): v.InferInput<S>;
  error(line: number, message: string): BadInputError;
}

type Library = typeof Yaml;
type ErrorAt = (offset: number, message: string) => BadInputError;

export async function readYaml({ file, option, code, inline }: YamlSource): Promise<YamlFile> {
  const text = inline ?? readText(currentPath(file), option);
  const yaml = await import('yaml');
  const lineAt = lineFinder(yaml, text);
  const error = (line: number, message: string) =>
    new BadInputError(code, `${file}, line ${line}: ${message}`);
  const errorAt: ErrorAt = (offset, message) => error(lineAt(offset), message);
  checkNesting(yaml, text, errorAt);
  const document = yaml.parseDocument(text, { prettyErrors: false, merge: true, logLevel: 'error' });
  const [first] = document.errors;
  if (first !== undefined) throw syntaxError(first, text, errorAt);
  checkExpansion(yaml, document, errorAt);
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: -1 });
  } catch (thrown) {
    throw error(1, messageOf(thrown));
  }
  const lineOf = (path: Path) => lineAt(offsetOf(yaml, document, path));
  return {
    file,
    value,
    lineOf,
    error,
    typedText(path) {
      const node = nodeAt(yaml, document, document.contents, path);
      return yaml.isScalar(node) && ['number', 'boolean'].includes(typeof node.value)
        ? node.source
        : undefined;
    },
    parse(schema, { nameOf = lastKey, example } = {}) {
      const problem = findProblem(schema, value, nameOf);
      if (problem === undefined) return value;
      const hint = problem.isMissing && example !== undefined ? `, as in ${example}` : '';
      throw error(lineOf(problem.path), problem.message + hint);
    },
  };
}

/** If the file cannot be parsed, its unindented keys still select the loader that reports the error. */
export async function topLevelFields(file: string): Promise<string[]> {
  try {
    const { value } = await readYaml({ file, option: 'TARGET', code: 'bad-target-file' });
    return Object.keys(value ?? {});
  } catch (error) {
    if (!(error instanceof BadInputError)) throw error;
    return [...decodeText(readFileSync(file)).matchAll(/^["']?(\w+)["']?\s*:/gm)].map(([, key]) => key!);
  }
}

function lastKey(path: Path): string {
  const key = path.findLast((each) => typeof each === 'string');
  if (key === undefined) return path.length === 0 ? 'the file' : 'an item';
  return key === path.at(-1) ? key : `an item of ${key}`;
}

/** Results of pasting text, for which the library's message does not name the cause. */
const PASTE_MISTAKES: readonly (readonly [RegExp, string])[] = [
  [/^manifests: +-\s*$/m, `quote the dash, as in manifests: '-'`],
  [/(:|^ *-) +\{[\w.]+\} *[^\s,}\]#]/m, 'quote the value, because YAML reads a leading { as a map'],
  [/^```/m, 'remove the Markdown code fence'],
  [/^ *\t\s*[^\s#]/m, 'the line is indented with a tab; YAML needs spaces'],
  [/(^ *-?|:)\u00a0/m, 'the line has a no-break space (U+00A0) where YAML needs a plain space'],
];

export function syntaxError(
  { code, message, pos }: Yaml.YAMLError,
  text: string,
  errorAt: ErrorAt,
): BadInputError {
  if (code === 'MULTIPLE_DOCS')
    return errorAt(pos[0], 'a second YAML document starts here; the file must hold one');
  const start = text.lastIndexOf('\n', pos[0] - 1) + 1;
  const end = text.indexOf('\n', pos[1]);
  // Only on the lines of the error: elsewhere the same characters may be legal.
  const lines = text.slice(start, end < 0 ? undefined : end);
  for (const [pattern, cause] of PASTE_MISTAKES) {
    const found = pattern.exec(lines);
    if (found !== null) return errorAt(start + found.index, cause);
  }
  const unquoted = /[[{].*(\{[\w.|-]+\})/.exec(lines.replace(/'[^'\n]*'|"[^"\n]*"/g, ''))?.[1];
  const advice = `quote the text that has ${unquoted}; inside [ ] or { }, YAML reads it as a map`;
  return errorAt(pos[0], unquoted === undefined ? message : advice);
}

function readText(file: string, option: string): string {
  noteInput(file);
  let bytes: Buffer | null;
  try {
    bytes = statSync(file).size > YAML_BYTES_MAX ? null : readFileSync(file);
  } catch (thrown) {
    throw new BadInputError('no-such-file', `${option}: cannot read ${file}: ${messageOf(thrown)}`, thrown);
  }
  if (bytes === null || bytes.length > YAML_BYTES_MAX)
    throw new BadInputError('too-large', `${option}: ${file} exceeds the limit of ${YAML_BYTES_MAX} bytes`);
  return decodeText(bytes);
}

/** UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. */
export function decodeText(bytes: Buffer): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
}

export function lineFinder(yaml: Library, text: string): (offset: number) => number {
  const lines = new yaml.LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  return (offset) => lines.linePos(offset).line;
}

/** The library composes documents recursively, so depth is checked first, on the parser's explicit stack. */
export function checkNesting(yaml: Library, text: string, errorAt: ErrorAt): void {
  const parser = new yaml.Parser();
  // The stack also holds the document and the current scalar.
  const stackMax = YAML_DEPTH_MAX + 2;
  for (const lexeme of new yaml.Lexer().lex(text)) {
    Array.from(parser.next(lexeme));
    if (parser.stack.length > stackMax) throw errorAt(parser.offset, TOO_DEEP);
  }
}

const TOO_DEEP = `values are nested deeper than ${YAML_DEPTH_MAX} levels`;

interface Extent {
  readonly values: number;
  readonly depth: number;
}

/** Measures the document as it would be with its aliases expanded, without expanding them. */
export function checkExpansion(yaml: Library, document: Yaml.Document, errorAt: ErrorAt): void {
  const anchors = new Map<string, Extent>();
  let aliases = 0;
  const measure = (node: unknown): Extent => {
    if (!yaml.isNode(node)) return { values: 0, depth: 0 };
    const reject = (message: string) => errorAt(node.range?.[0] ?? 0, message);
    if (yaml.isAlias(node)) {
      if (++aliases > YAML_ALIASES_MAX) throw reject(`there are more than ${YAML_ALIASES_MAX} aliases`);
      const extent = anchors.get(node.source);
      if (extent !== undefined) return extent;
      throw reject(
        `the alias *${node.source} has no complete anchor before it; quote the value if it is text`,
      );
    }
    if (node.anchor !== undefined) anchors.delete(node.anchor);
    const items: readonly unknown[] = yaml.isCollection(node) ? node.items : [];
    const children = items
      .flatMap((item) => (yaml.isPair(item) ? [item.key, item.value] : [item]))
      .map(measure);
    const extent = {
      values: children.reduce((sum, child) => sum + child.values, 1),
      depth: children.reduce((max, child) => Math.max(max, child.depth + 1), 0),
    };
    if (extent.depth > YAML_DEPTH_MAX) throw reject(TOO_DEEP);
    if (extent.values > YAML_VALUES_MAX)
      throw reject(`aliases expand to more than ${YAML_VALUES_MAX} values`);
    if (node.anchor !== undefined) anchors.set(node.anchor, extent);
    return extent;
  };
  measure(document.contents);
}

/** Like `getIn`, but follows aliases and merge keys. */
function nodeAt(yaml: Library, document: Yaml.Document, start: unknown, path: Path): unknown {
  const node = yaml.isAlias(start) ? start.resolve(document) : start;
  const [key, ...rest] = path;
  if (key === undefined) return node;
  if (yaml.isSeq(node)) return nodeAt(yaml, document, node.items[Number(key)], rest);
  if (!yaml.isMap(node)) return undefined;
  const child = (name: string | number) =>
    node.items.find((pair) => yaml.isScalar(pair.key) && pair.key.source === name)?.value;
  const own = child(key);
  if (own !== undefined) return nodeAt(yaml, document, own, rest);
  const merged = child('<<');
  const sources: readonly unknown[] = yaml.isSeq(merged) ? merged.items : [merged];
  return sources.map((source) => nodeAt(yaml, document, source, path)).find((found) => found !== undefined);
}

export function offsetOf(yaml: Library, document: Yaml.Document, path: Path): number {
  let node: unknown = document.contents;
  let offset = 0;
  for (const key of path) {
    const pair = yaml.isMap(node) ? node.items.find((each) => String(each.key) === key) : undefined;
    const start: unknown = yaml.isSeq(node) ? node.items[Number(key)] : pair?.key;
    if (!yaml.isNode(start)) break;
    offset = start.range?.[0] ?? offset;
    node = pair === undefined ? start : pair.value;
  }
  return offset;
}
