/** Recognizes a command line that runs a Node program. */
import path from 'node:path';

export interface NodeCommand {
  readonly script: string;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  /** Modules of `--require` and `--import`. */
  readonly preload: readonly string[];
}

const RUNNERS = /^(node(js)?(\.exe)?|tsx|ts-node)$/;
/** Hooks that compile TypeScript, which the simulator does itself. */
const TYPESCRIPT_HOOK = /^(tsx|ts-node|esbuild-register|@swc-node\/register)(\/|$)/;
const PRELOAD = /^(-r|--require|--import|--loader|--experimental-loader)(?:=(.*))?$/;
/** Options that do not change what a program observes. */
const IGNORED = [
  /^--(enable-source-maps|no-warnings|no-deprecation|trace-[\w-]+)$/,
  /^--(disable-warning|max[-_][\w-]+|stack-size)=/,
  /^--experimental-(strip-types|transform-types|require-module|detect-module)$/,
];

/** The command, or the reason why the simulator cannot run it. */
export function parseNodeCommand(commandLine: readonly (string | number)[]): NodeCommand | string {
  const words = commandLine.map(String);
  const [program = '', ...rest] = words[0] === 'npx' ? words.slice(1) : words;
  if (program !== process.execPath && !RUNNERS.test(path.basename(program)))
    return `its command is "${path.basename(program)}", not "node SCRIPT"`;
  const preload: string[] = [];
  let at = 0;
  for (; rest[at]?.startsWith('-'); at++) {
    const [, option, inline] = PRELOAD.exec(rest[at]!) ?? [];
    if (option === undefined && !IGNORED.some((pattern) => pattern.test(rest[at]!)))
      return `the option ${rest[at]} of node is not simulated`;
    const module = option === undefined ? undefined : (inline ?? rest[++at]);
    if (module === undefined || TYPESCRIPT_HOOK.test(module)) continue;
    if (option!.endsWith('loader')) return `the option ${option} of node is not simulated`;
    preload.push(module);
  }
  const script = rest[at];
  if (script === undefined) return 'its command names no script';
  return { script, args: rest.slice(at + 1), execArgv: rest.slice(0, at), preload };
}
