/** The formats of history files, and how a file's format is recognized. */
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { awdit } from './awdit.ts';
import { callLog } from './call-log.ts';
import { csv } from './csv.ts';
import { dbcop } from './dbcop.ts';
import { edn, porcupineKv } from './edn.ts';
import { elleCycle } from './elle-cycle.ts';
import { elleJson, porcupineJson } from './elle-json.ts';
import { etcd } from './etcd.ts';
import { type HistoryFormat, isComment } from './format.ts';
import { jepsenLog } from './jepsen-log.ts';
import { jsonl } from './jsonl.ts';
import { FORMAT_NAMES, type FormatName } from './names.ts';
import { plume } from './plume.ts';

export { FORMAT_NAMES, type FormatName };

/** All formats by name. */
export const FORMATS = {
  etcd,
  dbcop,
  'porcupine-json': porcupineJson,
  jsonl,
  'elle-json': elleJson,
  plume,
  awdit,
  'jepsen-log': jepsenLog,
  'elle-cycle': elleCycle,
  'call-log': callLog,
  csv,
  'porcupine-kv': porcupineKv,
  edn,
} as const satisfies Readonly<Record<FormatName, HistoryFormat>>;

/** The format of that name; throws `BadInputError`. */
export function formatNamed(name: string): FormatName {
  const known = FORMAT_NAMES.find((each) => each === name);
  if (known !== undefined) return known;
  throw new BadInputError('unknown-name', unknownName('format', name, FORMAT_NAMES));
}

const NESTED_JSON = /^\s*\[\s*\[[\s[]*\{\s*"[^"]*":/;

export function recognized(head: string, path: string): FormatName {
  const byName = FORMAT_NAMES.find((name) =>
    FORMATS[name].extensions.some((each) => path.replace(/\.gz$/, '').endsWith(each)),
  );
  if (head.trim() === '') return byName ?? 'jsonl';
  if (!isText(head)) throw notRecognized(`${path} is not text${binaryKind(head, path)}`);
  if (NESTED_JSON.test(head) && !dbcop.detect(head))
    throw notRecognized(
      `${path} is JSON with nested arrays; a history is one array of operations, or dbcop's sessions`,
    );
  const name = formatOf(head) ?? byName;
  if (name !== undefined) return name;
  if (FENCE.test(head)) throw fenceError(head, path);
  const lines = head.split('\n');
  const first = lines.findIndex((line) => line.trim() !== '');
  const start = `Line ${first + 1} is neither an operation nor a header: ${excerpt(lines[first]!.trim()).replace(/\p{Cc}/gu, ' ')}`;
  const formats = `${FORMAT_NAMES.join(', ')}; --format says which it is`;
  throw notRecognized(`${path} looks like none of the formats that are read: ${formats}. ${start}`);
}

export const FENCE = /^ {0,3}(?:```|~~~)/m;

export function fenceError(head: string, path: string): BadInputError {
  const line = head.split('\n').findIndex((each) => FENCE.test(each)) + 1;
  return notRecognized(`${path}, line ${line}: remove the Markdown code fence, and any text outside it`);
}

function formatOf(head: string): FormatName | undefined {
  const lines = head.split('\n');
  const first = lines.findIndex((line) => line.trim() !== '' && !isComment(line));
  const body = first > 0 ? lines.slice(first).join('\n') : head;
  // In EDN, a line that starts with # is an operation with a tag.
  const text = elleJson.detect(body) || callLog.detect(body) ? body : head;
  return FORMAT_NAMES.find((name) => FORMATS[name].detect(text));
}

const NUL = '\0';
const NOT_DECODED = /\uFFFD/g;
const NOT_DECODED_RATIO_MAX = 0.02;

function isText(head: string): boolean {
  const notDecoded = head.match(NOT_DECODED)?.length ?? 0;
  return !head.includes(NUL) && notDecoded <= head.length * NOT_DECODED_RATIO_MAX;
}

/** Compressed formats by their magic bytes, as UTF-8 decodes them. */
const ARCHIVE = /^(?:PK|BZh|\uFFFD7zXZ|\(\uFFFD\/\uFFFD)/;

function binaryKind(head: string, path: string): string {
  if (head.startsWith('JEPSEN') || /\.(?:fressian|jepsen)$/.test(path))
    return " but a binary file of Jepsen's store; check the history.edn beside it";
  if (ARCHIVE.test(head) || head.startsWith('ustar', 257)) return ' but an archive; unpack it first';
  return /^(?:[ -~]\0|\0[ -~]){4}/.test(head) ? ' in UTF-8; it may be UTF-16 without a byte order mark' : '';
}

function notRecognized(message: string): BadInputError {
  return new BadInputError('malformed-history', message);
}

/** Points out that the text looks like another format than the given one. */
export function withHint(thrown: unknown, head: string, given: FormatName | undefined): unknown {
  if (!(thrown instanceof LineError) || given === undefined) return thrown;
  const likely = formatOf(head);
  if (likely === undefined || FORMATS[likely].read === FORMATS[given].read) return thrown;
  return new LineError(`${thrown.message} (not ${given}? the text looks like ${likely})`);
}
