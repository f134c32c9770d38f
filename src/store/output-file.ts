/**
 * Decides whether a path that the user named as output may be written. An output replaces only an earlier
 * output of its kind, which is recognized by how the file starts, so that a mistyped path destroys nothing.
 */
import { closeSync, existsSync, fstatSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BadInputError } from '../core/errors.ts';
import { FILES } from './run-directory.ts';

interface Signature {
  readonly noun: string;
  /** Matches the files of every released version. */
  readonly start: RegExp;
}

const SIGNATURES = {
  results: {
    noun: 'a results file',
    start:
      /^(<\?xml[^\n]*\n<testsuites name="faultline"|### (✅|❌|❔|faultline)|\{"version":\d+,"(command|error)")/u,
  },
  report: {
    noun: 'a report',
    start: /^<!DOCTYPE html>\n(.*\n){3}<meta [^>]*Policy" content="default-src &#x27;none&#x27;/,
  },
  'page-data': { noun: 'the data of a page', start: /^\{"version":\d+,"page":"/ },
  chart: {
    noun: 'a chart',
    start: /^<svg [^>]* font-family="DejaVu Sans, Verdana, Arial, sans-serif" font-size="12">\n<style>/,
  },
  lcov: { noun: 'an lcov file', start: /^TN:faultline\nSF:/ },
  export: {
    noun: 'an export',
    start:
      /^(\{:index \d+, :type :\w+, :process |\{"index":\d+,"time":[^,]+,"type":"|\{"resourceSpans":.*"faultline\.run")/,
  },
} as const satisfies Record<string, Signature>;

export type OutputKind = keyof typeof SIGNATURES;

const SIGNATURE_BYTES = 1024;
/** The shell has opened these, and decided about their content. */
const STREAM = /^\/(dev\/(stdout|stderr|fd\/\d+)|proc\/self\/fd\/\d+)$/;
const RUN_DATA: ReadonlySet<string> = new Set(Object.values(FILES).filter((name) => name !== FILES.report));

/**
 * Throws `BadInputError` if writing `file` would destroy something. A symbolic link stands for its target.
 * `inputs` are the paths that the command reads, with `-` for standard input.
 */
export function checkOutput(file: string, kind: OutputKind, inputs: readonly string[] = []): void {
  const reason = whyProtected(file, kind, inputs);
  if (reason !== null) throw outputError(file, reason);
}

export function outputError(file: string, reason: string): BadInputError {
  return new BadInputError('would-overwrite', `${file} was not written: ${reason}`);
}

/** Null if `file` may be written. */
export function whyProtected(file: string, kind: OutputKind, inputs: readonly string[] = []): string | null {
  if (STREAM.test(file)) return null;
  const real = existsSync(file) ? realpathSync(file) : file;
  if (RUN_DATA.has(basename(real)) && existsSync(join(dirname(real), FILES.scenario)))
    return 'it belongs to a stored run; name another path';
  // A pipe or device has no content to lose, and the write itself reports a directory.
  if (!existsSync(real) || !statSync(real).isFile()) return null;
  if (inputs.some((input) => isSameFile(input === '-' ? 0 : input, real)))
    return 'it is the input of this command; name another path';
  const { noun, start } = SIGNATURES[kind];
  const text = startOf(real);
  if (text === '' || (text !== null && start.test(text))) return null;
  return `it exists, and is not ${noun} that faultline wrote; name another path`;
}

/** Whether both exist and are one file or directory, by whatever links. A number is a descriptor. */
export function isSameFile(first: string | number, second: string): boolean {
  const options = { bigint: true } as const;
  try {
    const one = typeof first === 'number' ? fstatSync(first, options) : statSync(first, options);
    const other = statSync(second, options);
    return one.dev === other.dev && one.ino === other.ino;
  } catch {
    return false;
  }
}

/** Null if the file cannot be read. */
function startOf(file: string): string | null {
  try {
    const fd = openSync(file, 'r');
    try {
      const bytes = Buffer.alloc(SIGNATURE_BYTES);
      return bytes.toString('utf8', 0, readSync(fd, bytes));
    } finally {
      closeSync(fd);
    }
  } catch {
    return null;
  }
}
