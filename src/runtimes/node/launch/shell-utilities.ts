/** The standard utilities that start scripts use, on the simulated disk. */
import path from 'node:path';
import type { JobContext } from './job.ts';
import { UnsupportedError } from './node-command.ts';

type Utility = (operands: readonly string[], flags: string, context: JobContext) => unknown;

function notSimulated(words: readonly string[]): never {
  throw new UnsupportedError(`the shell command ${JSON.stringify(words.join(' '))} is not simulated`);
}

const printing =
  (line: (operand: string, context: JobContext) => string): Utility =>
  ([operand = ''], _, context) =>
    context.onStdout(`${line(operand, context)}\n`);
const forEachPath =
  (action: (file: string, flags: string, context: JobContext) => unknown): Utility =>
  (operands, flags, context) => {
    for (const each of operands) action(path.resolve(context.cwd, each), flags, context);
  };
const realPath = printing((file, { disk, cwd }) => disk.realpathSync(path.resolve(cwd, file)));

/** Each has a pattern for its flags, a colon, and a dot for each operand. */
const UTILITIES: Readonly<Record<string, readonly [RegExp, Utility]>> = {
  pwd: [/^L?:$/, printing((_, { cwd }) => cwd)],
  hostname: [/^s?:$/, printing((_, { hostname }) => hostname)],
  dirname: [/^:\.$/, printing((file) => path.dirname(file))],
  basename: [/^:\.$/, printing((file) => path.basename(file))],
  realpath: [/^:\.$/, realPath],
  readlink: [/^[fe]:\.$/, realPath],
  cat: [/^:\.+$/, forEachPath((file, _, { disk, onStdout }) => onStdout(disk.readFileSync(file, 'utf8')))],
  mkdir: [/^p?:\.+$/, forEachPath((file, flags, { disk }) => disk.mkdirSync(file, { recursive: !!flags }))],
  rm: [
    /^[rRf]*:\.+$/,
    forEachPath((file, flags, { disk }) =>
      disk.rmSync(file, { recursive: /r/i.test(flags), force: flags.includes('f') }),
    ),
  ],
};

/** Returns the exit status, or undefined if there is no such utility. */
export function runUtility(words: readonly string[], context: JobContext): number | undefined {
  const [name = '', ...args] = words;
  if (/^(:|true|false)$/.test(name)) return Number(name === 'false');
  if (/^(test|\[\[?)$/.test(name)) {
    if (name !== 'test' && args.pop() !== name.replaceAll('[', ']')) notSimulated(words);
    return Number(!(isTrue(args, context) ?? notSimulated(words)));
  }
  if (name === 'echo') {
    const text = args.slice(Number(/^-[ne]$/.test(args[0] ?? ''))).join(' ');
    context.onStdout(args[0] === '-n' ? text : `${text}\n`);
    return 0;
  }
  if (!Object.hasOwn(UTILITIES, name)) return undefined;
  const [usage, utility] = UTILITIES[name]!;
  const options = args.filter((each) => each.startsWith('-') && each !== '--');
  const operands = args.filter((each) => !each.startsWith('-'));
  const flags = options.map((each) => each.slice(1)).join('');
  if (!usage.test(`${flags}:${'.'.repeat(operands.length)}`)) notSimulated(words);
  try {
    utility(operands, flags, context);
    return 0;
  } catch (error) {
    if (!/^E[A-Z_]+$/.test(Object(error).code)) throw error;
    context.onStderr(`${name}: ${(error as Error).message}\n`);
    return 1;
  }
}

/** Undefined for an expression that is not simulated. */
function isTrue(args: readonly string[], context: JobContext): boolean | undefined {
  const [first = '', second = '', third = ''] = args;
  if (args.length <= 1) return first !== '';
  if (args.length === 3 && /^[=!]?=$/.test(second)) return (first === third) === (second !== '!=');
  if (args.length === 3 && /^-(eq|ne|lt|le|gt|ge)$/.test(second)) {
    if (![first, third].every((each) => /^-?\d+$/.test(each))) return undefined;
    return [/lt|le|ne/, /eq|le|ge/, /gt|ge|ne/][Math.sign(Number(first) - Number(third)) + 1]!.test(second);
  }
  if (first === '!') {
    const value = isTrue(args.slice(1), context);
    return value === undefined ? undefined : !value;
  }
  if (args.length !== 2) return undefined;
  if (/^-[nz]$/.test(first)) return (second === '') === (first === '-z');
  const file = path.resolve(context.cwd, second);
  const stats = second !== '' && context.disk.existsSync(file) ? context.disk.statSync(file) : undefined;
  if (/^-[erw]$/.test(first)) return stats !== undefined;
  if (first === '-s') return stats !== undefined && stats.size > 0;
  if (first === '-x') return stats !== undefined && (stats.mode & 0o100) !== 0;
  return /^-[df]$/.test(first) ? stats?.isDirectory() === (first === '-d') : undefined;
}
