/** Checks that every test command exited with code 0, and that enough of them ran to mean something. */
import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type CommandListing,
  type CommandResult,
  commandKind,
  type History,
  parseAssertionLine,
  type TestCommand,
} from '../src/index.ts';
import { Findings, unknownResult } from './shared/findings.ts';
import { onlyOptions } from './shared/options.ts';
import { counted } from './shared/wording.ts';

const NAME = 'test-commands';

export function testCommands(): Checker {
  return { name: NAME, readsLogs: true, check };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every test command that was not killed exits with code 0',
  anomalies: { 'command-failed': 'A test command exited with a non-zero code.' },
  create(options) {
    onlyOptions(NAME, options, []);
    return testCommands();
  },
};
export default plugin;

interface Execution extends CommandResult {
  /** Index of the invocation. */
  readonly op: number;
}

function check(history: History, { logs = [] }: CheckContext): CheckResult {
  const { executions, listed, skipped } = read(history);
  if (executions.length === 0) return unknownResult(NAME, 'no test command ran');
  const findings = new Findings();
  const stats: Record<string, { passed: number; failed: number; killed: number }> = {};
  for (const command of listed) stats[nameOf(command)] = { passed: 0, failed: 0, killed: 0 };
  for (const execution of executions) {
    const { exitCode, output = [], op } = execution;
    const name = nameOf(execution);
    stats[name] ??= { passed: 0, failed: 0, killed: 0 };
    const outcome = exitCode === null ? 'killed' : exitCode === 0 ? 'passed' : 'failed';
    stats[name][outcome]++;
    if (outcome !== 'failed') continue;
    findings.add('command-failed', () => ({
      message: `${name} exited with code ${exitCode}`,
      ops: [op],
      ...(output.length === 0 ? {} : { steps: output.map((line) => `It printed: ${line}`) }),
    }));
  }
  const killed = executions.filter(({ exitCode }) => exitCode === null).length;
  const scope = `${counted(executions.length, 'execution')}${killed === 0 ? '' : `, ${killed} killed`}`;
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats });
  const hasAssertions = logs.some(({ text }) => {
    const parsed = parseAssertionLine(text);
    return parsed !== undefined && 'hit' in parsed && parsed.hit;
  });
  const gap = gapOf({ executions, listed, skipped }, hasAssertions);
  if (gap !== undefined) return { ...unknownResult(NAME, gap), stats };
  const note = skipped.length === 0 ? '' : `; ${counted(skipped.length, 'finally_ command')} skipped`;
  return { checker: NAME, valid: true, summary: `${scope}: none failed${note}`, anomalies: [], stats };
}

interface Commands {
  readonly executions: readonly Execution[];
  readonly listed: readonly TestCommand[];
  readonly skipped: readonly TestCommand[];
}

/** Why a run without a failed command still shows nothing. */
function gapOf({ executions, listed, skipped }: Commands, hasAssertions: boolean): string | undefined {
  const isOf = ({ command }: TestCommand, ...kinds: readonly string[]) =>
    kinds.includes(commandKind(command) ?? '');
  const passed = executions.filter(({ exitCode }) => exitCode === 0);
  const killed = executions.find(({ exitCode }) => exitCode === null);
  const culprit = killed === undefined ? 'a command' : nameOf(killed);
  const unfinished = [
    ...executions.filter((each) => isOf(each, 'first')),
    ...listed.filter((each) => isOf(each, 'finally', 'eventually')),
  ].find((command) => !passed.some((each) => nameOf(each) === nameOf(command)));
  if (unfinished !== undefined) return `${nameOf(unfinished)} did not finish`;
  if (executions.every((each) => isOf(each, 'first', 'finally', 'eventually')))
    return 'no driver or anytime_ command ran';
  if (skipped.length > 0 && !passed.some((each) => isOf(each, 'eventually')))
    return `${nameOf(skipped[0]!)} was skipped because ${culprit} was killed, so the final state was not checked`;
  if (hasAssertions || passed.some((each) => !isOf(each, 'first'))) return undefined;
  return 'no command finished and none reported an assertion; raise --time-limit';
}

function read(history: History): Commands {
  const executions: Execution[] = [];
  const listed: TestCommand[] = [];
  const skipped: TestCommand[] = [];
  const invocations = new Map<unknown, number>();
  for (const { index, process, type, f, value } of history) {
    if (type === 'invoke') invocations.set(process, index);
    const op = invocations.get(process);
    if (type === 'invoke' || type === 'fail' || op === undefined) continue;
    if (f === 'run' && isCommand(value)) executions.push(executionOf(value, op));
    if ((f !== 'setup' && f !== 'list-final') || type !== 'ok') continue;
    const listing = (value ?? {}) as Partial<Record<keyof CommandListing, unknown>>;
    if (isCommand(listing.first)) executions.push(executionOf(listing.first, op));
    listed.push(...commandsIn(listing.commands));
    skipped.push(...commandsIn(listing.skipped));
  }
  return { executions, listed, skipped };
}

/** An operation that timed out has the invocation's value, without an exit code. */
function executionOf(value: TestCommand, op: number): Execution {
  const { service, command, exitCode, output } = value as Partial<CommandResult> & TestCommand;
  const code = typeof exitCode === 'number' ? exitCode : null;
  return { service, command, exitCode: code, output: Array.isArray(output) ? output : [], op };
}

function commandsIn(value: unknown): TestCommand[] {
  return Array.isArray(value) ? value.filter(isCommand) : [];
}

function isCommand(value: unknown): value is TestCommand {
  const { service, command } = (value ?? {}) as Partial<TestCommand>;
  return typeof service === 'string' && typeof command === 'string';
}

function nameOf({ service, command }: TestCommand): string {
  return `${command} in ${service}`;
}
