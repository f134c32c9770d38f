/** Follows a command line to the Node programs behind it, through package scripts and shell scripts. */

import path from 'node:path';
import { nearest } from '../../package-manifest.ts';
import { shebangOf } from '../../shebang.ts';
import type { Disk, Job, JobContext } from './job.ts';
import { isRunner, LaunchError, parseNodeCommand, UnsupportedError } from './node-command.ts';
import { packageManagerName, parseRunArguments } from './package-command.ts';
import { runShell } from './shell.ts';
import { ASSIGNMENT } from './shell-words.ts';

/** The command names something that is in none of the context's directories. */
export class NotInProjectError extends LaunchError {}

/** No deployment could run the command. */
export class NoProgramError extends LaunchError {}

/** A script runs a program that is no Node program of the project, and that may not exist at all. */
export class ForeignProgramError extends UnsupportedError {
  readonly program: string;
  readonly context: JobContext;

  constructor(message: string, program: string, context: JobContext) {
    super(message);
    this.program = program;
    this.context = context;
  }
}

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly scripts?: Readonly<Record<string, string>>;
}

const DEPTH_MAX = 24;
const EXECUTABLE = 0o111;
const SHELL = /^(ba|da|a)?sh$/;
const INTERPRETER = /^(node|tsx|ts-node|(?:ba|da|a)?sh)\b/;
/** pnpm installs a shell script where npm installs a link. */
const PNPM_SHIM = /^ *exec node +"\$basedir\/([^"$]+)" "\$@"$/m;
/** They would compile at every start of every node. */
const BUILD_TOOL = /^(tsc|babel|webpack|rollup|vite|tsup|esbuild|swc)$/;
/** They keep running when the program has crashed, which hides that. */
const SUPERVISOR = /^(nodemon|pm2|pm2-runtime|forever|node-dev|ts-node-dev)$/;

/** The job throws a `LaunchError` when it reaches something that the simulator cannot run. */
export function* jobOf(words: readonly string[], outer: JobContext): Job {
  if (outer.depth > DEPTH_MAX) throw new LaunchError('its scripts call each other without end');
  const context = { ...outer, depth: outer.depth + 1 };
  const [program = '', ...rest] = words;
  const name = path.basename(program);
  const manager = packageManagerName(program);
  if (isRunner(program)) {
    const { environment, cwd, projects, onStdout, onStderr } = context;
    return yield { command: parseNodeCommand(words), environment, cwd, projects, onStdout, onStderr };
  }
  if (manager !== undefined) return yield* packageScript(manager, rest, context);
  if (SHELL.test(name)) return yield* shell(rest, context);
  if (name === 'env') {
    const [, key, value] = ASSIGNMENT.exec(rest[0] ?? '') ?? [];
    if (key === undefined) return yield* jobOf(rest, context);
    const environment = { ...context.environment, [key]: value };
    return yield* jobOf([name, ...rest.slice(1)], { ...outer, environment });
  }
  if (/^(tini|dumb-init)$/.test(name)) return yield* jobOf(rest.slice(Number(rest[0] === '--')), context);
  if (BUILD_TOOL.test(name)) throw new LaunchError(`its command runs ${name}; build before the run`);
  if (SUPERVISOR.test(name)) throw new LaunchError(`its command runs "${name}"; start the script with node`);
  if (name !== 'npx') return yield* jobOf(interpreted(words, context), context);
  try {
    return yield* jobOf(rest.slice(Number(/^(-y|--yes|--no-install)$/.test(rest[0] ?? ''))), context);
  } catch (error) {
    throw error instanceof LaunchError ? new NotInProjectError(error.message) : error;
  }
}

/** The command that a file's `#!` line gives. As in a package script, installed programs are on the path. */
function interpreted([program = '', ...args]: readonly string[], context: JobContext): string[] {
  const { disk, cwd, projects } = context;
  const file = program.includes('/')
    ? located(program, context)
    : nearest(path.join('node_modules/.bin', program), [cwd, ...projects], disk);
  const shebang = file === undefined ? undefined : shebangOf(file, disk);
  if (shebang?.mistake !== undefined) throw new NoProgramError(shebang.mistake);
  const [named = '', ...options] = shebang?.interpreter ?? [];
  const runner = INTERPRETER.exec(path.basename(named))?.[1];
  if (runner === undefined) {
    const name = path.basename(program);
    const message =
      context.depth === 1
        ? `its command is "${name}", not "node SCRIPT" or an installed native program`
        : `its command runs "${name}", which is not a Node program of the project`;
    if (file === undefined && /^[^/]+\/.*\.sh$/.test(program)) throw new NotInProjectError(message);
    if (context.depth > 1) throw new ForeignProgramError(message, program, context);
    if (program.includes('/')) checkProgram(program, file, disk);
    throw new LaunchError(message);
  }
  const { envArgs } = shebang!;
  const unsupported = envArgs.find((word) => !ASSIGNMENT.test(word) || word.includes('$'));
  if (unsupported !== undefined)
    throw new UnsupportedError(`${unsupported} in the #! line of ${file} is not simulated`);
  const interpreter = [...(envArgs.length > 0 ? ['env', ...envArgs] : []), runner, ...options];
  if (!SHELL.test(runner)) return [...interpreter, disk.realpathSync(file!), ...args];
  const [, target] = PNPM_SHIM.exec(disk.readFileSync(file!, 'utf8')) ?? [];
  if (target === undefined) return [...interpreter, file!, ...args];
  return ['node', path.resolve(path.dirname(file!), target), ...args];
}

function shell(words: readonly string[], context: JobContext): Job {
  const count = words.findIndex((word, i) => !word.startsWith('-') && !/^-\w*o$/.test(words[i - 1] ?? ''));
  if (count === -1) throw new LaunchError('its command starts a shell without a script');
  const [operand = '', ...args] = words.slice(count);
  const given = words.slice(0, count);
  const options = given.map((each) => each.replace(/^(-\w*)c/, '$1'));
  if (options.join() !== given.join())
    return runShell({ text: operand, source: JSON.stringify(operand), argv: args, options }, context, jobOf);
  const file = located(operand, context);
  if (file === undefined || context.disk.statSync(file).isDirectory())
    throw new NotInProjectError(`there is no script ${operand}`);
  const text = context.disk.readFileSync(file, 'utf8');
  return runShell({ text, source: file, argv: [file, ...args], options }, context, jobOf);
}

function* packageScript(manager: string, words: readonly string[], context: JobContext): Job {
  const { disk } = context;
  const { prefix, name, args } = parseRunArguments(manager, words);
  const file =
    prefix === undefined
      ? nearest('package.json', [context.cwd, ...context.projects], disk)
      : located(path.join(prefix, 'package.json'), context);
  if (file === undefined) throw new NotInProjectError(`${manager} finds no package.json`);
  const cwd = path.dirname(file);
  const manifest = readManifest(file, disk);
  const scripts = new Map(Object.entries(manifest.scripts ?? {}));
  if (!scripts.has('start') && disk.existsSync(`${cwd}/server.js`)) scripts.set('start', 'node server.js');
  if (!scripts.has(name)) throw new NotInProjectError(`${file} has no script "${name}"`);
  for (const event of [`pre${name}`, name, `post${name}`]) {
    const script = scripts.get(event);
    if (script === undefined) continue;
    const environment = {
      ...context.environment,
      INIT_CWD: context.cwd,
      npm_lifecycle_event: event,
      npm_package_json: file,
      npm_package_name: manifest.name,
      npm_package_version: manifest.version,
    };
    const quoted = event === name ? args.map((each) => `'${each.replaceAll("'", `'\\''`)}'`) : [];
    const text = [script, ...quoted].join(' ');
    const source = JSON.stringify(script);
    const status = yield* runShell({ text, source, argv: [] }, { ...context, cwd, environment }, jobOf);
    if (status !== 0) return status;
  }
  return 0;
}

function readManifest(file: string, disk: Disk): Manifest {
  try {
    return Object(JSON.parse(disk.readFileSync(file, 'utf8').replace(/^\uFEFF/, '')));
  } catch (error) {
    throw new LaunchError(`${file} cannot be read: ${(error as Error).message}`);
  }
}

/** The file in the working directory, or else in a project. */
function located(name: string, { cwd, projects, disk }: JobContext): string | undefined {
  const files = [cwd, ...projects].map((each) => path.resolve(each, name));
  for (const file of files) disk.expose(file);
  return files.find((file) => disk.existsSync(file));
}

function checkProgram(program: string, file: string | undefined, disk: Disk): void {
  const where = path.isAbsolute(program) ? '' : " in the node's data directory or the target's directory";
  if (file === undefined) throw new NoProgramError(`there is no program ${program}${where}`);
  if ((disk.statSync(file).mode & EXECUTABLE) === 0) throw new NoProgramError(`${program} is not executable`);
}
