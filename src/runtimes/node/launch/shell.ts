/** Interprets a start script: its variables, its control flow and the shell's own commands. */
import path from 'node:path';
import type { Output } from '../../program-runtime.ts';
import type { Job, JobContext } from './job.ts';
import { LaunchError, UnsupportedError } from './node-command.ts';
import { type Command, parseShell, type Redirection, type Word } from './shell-syntax.ts';
import { runUtility } from './shell-utilities.ts';
import { ASSIGNMENT, fieldsOf, isAssignment, matches, type Scope, textOf } from './shell-words.ts';

export interface Script {
  readonly text: string;
  /** How errors name it. */
  readonly source: string;
  /** `$0` and the arguments. */
  readonly argv: readonly string[];
  /** Arguments of `set`. */
  readonly options?: readonly string[];
}

/** Runs a command that is not the shell's own. */
export type Executor = (words: readonly string[], context: JobContext) => Job;

const OPTION_NAMES: Readonly<Record<string, string>> = {
  errexit: 'e',
  nounset: 'u',
  allexport: 'a',
  xtrace: 'x',
  pipefail: '',
};
const OWN_COMMAND = /^(cd|set|unset|export|shift|exit|exec|sleep|source|\.)$/;
/** The shell would set or obey these, which the interpreter does not. */
const SPECIAL_VARIABLE = /^(IFS|CDPATH|RANDOM|SECONDS|PPID|E?UID|LINENO|OSTYPE|BASH\w*)$/;
const SOURCE_DEPTH_MAX = 16;

class Exit {
  readonly status: number;

  constructor(status: number) {
    this.status = status;
  }
}

export function runShell(script: Script, context: JobContext, execute: Executor): Job {
  const shell = new Shell(context, execute, script.argv);
  if (script.options?.length) shell.setOptions(script.options);
  // Only the script's own path is ever taken from this array.
  return shell.run(parseShell(script.text.replace(/(?<=\{BASH_SOURCE)\[0\]/g, ''), script.source));
}

class Shell implements Scope {
  args: readonly string[];
  readonly #name: string;
  readonly #execute: Executor;
  #context: JobContext;
  #variables = new Map<string, string>();
  #exported: Set<string>;
  #options = new Set<string>();
  #status = 0;
  #substitutionStatus = 0;
  /** The script, and the files that it is sourcing. */
  #files: string[];

  constructor(context: JobContext, execute: Executor, [name = 'sh', ...args]: readonly string[]) {
    [this.#context, this.#execute, this.#name, this.args] = [context, execute, name, args];
    this.#files = [name];
    for (const [key, value] of Object.entries({ ...context.environment, PWD: context.cwd }))
      if (value !== undefined) this.#variables.set(key, String(value));
    this.#exported = new Set(this.#variables.keys());
  }

  get rejectsUnset(): boolean {
    return this.#options.has('u');
  }

  get(name: string): string | undefined {
    if (/^\d+$/.test(name)) return [this.#name, ...this.args][Number(name)];
    if (name === '@' || name === '*') return this.args.length > 0 ? this.args.join(' ') : undefined;
    if (name === '#' || name === '?') return String(name === '#' ? this.args.length : this.#status);
    if (name === 'BASH_SOURCE') return this.#files.at(-1);
    return this.#variables.get(ordinary(name)) ?? (name === 'HOSTNAME' ? this.#context.hostname : undefined);
  }

  set(name: string, value: string): void {
    this.#variables.set(ordinary(name), value);
    if (this.#options.has('a')) this.#exported.add(name);
  }

  fail(message: string): never {
    this.#context.onStderr(`${this.#name}: ${message}\n`);
    throw new Exit(2);
  }

  *outputOf(commands: readonly Command[]): Job<string> {
    let output = '';
    const onStdout = (text: string): void => {
      output += text;
    };
    this.#substitutionStatus = yield* this.#subshell({ onStdout }).run(commands);
    return output.replace(/\n+$/, '');
  }

  #subshell(output: Partial<Output>): Shell {
    const shell = new Shell({ ...this.#context, ...output }, this.#execute, [this.#name, ...this.args]);
    shell.#variables = new Map(this.#variables);
    shell.#exported = new Set(this.#exported);
    shell.#options = new Set(this.#options);
    [shell.#status, shell.#files] = [this.#status, [...this.#files]];
    return shell;
  }

  *run(commands: readonly Command[], isTested = false): Job {
    try {
      return yield* this.#list(commands, isTested);
    } catch (thrown) {
      if (thrown instanceof Exit) return thrown.status;
      throw thrown;
    }
  }

  /** `set -e` does not apply to a command whose status is tested. */
  *#list(commands: readonly Command[], isTested: boolean): Job {
    let status = 0;
    for (const command of commands) this.#status = status = yield* this.#command(command, isTested);
    return status;
  }

  *#command(command: Command, isTested: boolean): Job {
    switch (command.kind) {
      case '!':
        return Number((yield* this.#list([command.command], true)) === 0);
      case '&&':
      case '||': {
        const status = yield* this.#list([command.left], true);
        const continues = (status === 0) === (command.kind === '&&');
        return continues ? yield* this.#list([command.right], isTested) : status;
      }
      case '{':
        return yield* this.#list(command.body, isTested);
      case 'if': {
        const isTrue = (yield* this.#list(command.test, true)) === 0;
        return yield* this.#list(isTrue ? command.body : command.rest, isTested);
      }
      case 'case': {
        const text = yield* textOf(command.word, this);
        for (const { patterns, body } of command.branches)
          for (const each of patterns)
            if (yield* matches(each, text, this)) return yield* this.#list(body, isTested);
        return 0;
      }
      default: {
        const status = yield* command.kind === 'simple'
          ? this.#simple(command.words, command.redirections, isTested)
          : this.#subshell({}).run(command.body, isTested);
        if (status !== 0 && !isTested && this.#options.has('e')) throw new Exit(status);
        return status;
      }
    }
  }

  *#simple(words: readonly Word[], redirections: readonly Redirection[], isTested: boolean): Job {
    const start = words.findIndex((word) => !isAssignment(word));
    const argv: string[] = [];
    this.#substitutionStatus = 0;
    for (const word of start === -1 ? [] : words.slice(start)) {
      const isTest = argv[0] === '[[';
      // `[[` does not split its operands. This rejects the patterns that it would match.
      if (isTest)
        yield* fieldsOf(
          word.filter((part) => !('commands' in part)),
          this,
        );
      if (isTest || (argv[0] === 'export' && isAssignment(word))) argv.push(yield* textOf(word, this));
      else argv.push(...(yield* fieldsOf(word, this)));
    }
    // Assignments in front of a command are for that command alone.
    const scope = argv.length === 0 || start === 0 ? this : this.#subshell({});
    for (const word of words.slice(0, start === -1 ? undefined : start)) {
      const [, name, value] = ASSIGNMENT.exec(yield* textOf(word, scope))!;
      scope.set(name!, value!);
      if (scope !== this) scope.#exported.add(name!);
    }
    if (argv.length === 0) return this.#substitutionStatus;
    const environment = Object.fromEntries([...scope.#exported].map((n) => [n, scope.#variables.get(n)]));
    const context = { ...this.#context, environment, ...redirected(this.#context, redirections) };
    if (OWN_COMMAND.test(argv[0]!)) return yield* this.#own(argv, context, isTested);
    return runUtility(argv, context) ?? (yield* this.#execute(argv, context));
  }

  *#own([name, ...args]: readonly string[], context: JobContext, isTested: boolean): Job {
    const { disk, cwd, onStdout, onStderr } = context;
    const operands = args.slice(Number(args[0] === '--'));
    const [first = ''] = operands;
    const isNumber = operands.length === 0 || /^\d+(\.\d+)?$/.test(operands.join(' '));
    if (name === 'set') this.setOptions(args);
    else if (first.startsWith('-') || (/^(shift|exit|sleep)$/.test(name!) && !isNumber))
      throw new UnsupportedError(`the shell command "${[name, ...args].join(' ')}" is not simulated`);
    else if (name === 'exit') throw new Exit(Number(first || this.#status) & 0xff);
    else if (name === 'sleep') yield { sleepMs: Number(first) * 1000 };
    else if (name === 'exec' && operands.length === 0)
      this.#context = { ...this.#context, onStdout, onStderr };
    else if (name === 'exec')
      throw new Exit(runUtility(operands, context) ?? (yield* this.#execute(operands, context)));
    else if (name === 'shift') {
      if (Number(first || 1) > this.args.length) this.fail("shift: can't shift that many");
      this.args = this.args.slice(Number(first || 1));
    } else if (name === 'export' || name === 'unset')
      for (const each of operands) {
        const [, key = each, value] = ASSIGNMENT.exec(each) ?? [];
        if (value !== undefined) this.set(key, value);
        if (name === 'export') this.#exported.add(key);
        else for (const names of [this.#variables, this.#exported]) names.delete(key);
      }
    else {
      const file = path.resolve(cwd, operands[0] ?? this.get('HOME') ?? '');
      disk.expose(file);
      const isDirectory = disk.existsSync(file) ? disk.statSync(file).isDirectory() : undefined;
      if (name !== 'cd')
        return isDirectory === false
          ? yield* this.#source(file, isTested)
          : this.fail(`cannot open ${first}`);
      if (isDirectory !== true) {
        onStderr(`${this.#name}: cd: can't cd to ${first}\n`);
        return 2;
      }
      this.#context = { ...this.#context, cwd: file };
      this.#variables.set('OLDPWD', cwd).set('PWD', file);
    }
    return 0;
  }

  *#source(file: string, isTested: boolean): Job {
    if (this.#files.push(file) > SOURCE_DEPTH_MAX)
      throw new LaunchError(`${file} sources itself without end`);
    const status = yield* this.#list(
      parseShell(this.#context.disk.readFileSync(file, 'utf8'), file),
      isTested,
    );
    this.#files.pop();
    return status;
  }

  setOptions(words: readonly string[]): void {
    for (let at = 0; at < words.length; at++) {
      const word = words[at]!;
      if (word === '--' || !/^[-+]/.test(word)) {
        this.args = words.slice(at + Number(word === '--'));
        return;
      }
      const letters = word.slice(1).replace(/o$/, () => OPTION_NAMES[words[++at] ?? ''] ?? '?');
      if (!/^[euaxvE]*$/.test(letters))
        throw new UnsupportedError(`the shell options "${words.join(' ')}" are not simulated`);
      for (const letter of letters) this.#options[word.startsWith('-') ? 'add' : 'delete'](letter);
    }
  }
}

function ordinary(name: string): string {
  if (SPECIAL_VARIABLE.test(name)) throw new UnsupportedError(`the shell variable ${name} is not simulated`);
  return name;
}

function redirected({ onStdout, onStderr }: Output, redirections: readonly Redirection[]): Output {
  const streams = [() => {}, onStdout, onStderr];
  for (const { from, to } of redirections) streams[from] = streams[to ?? 0]!;
  return { onStdout: streams[1]!, onStderr: streams[2]! };
}
