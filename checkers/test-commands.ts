/** Checks that every test command exited with code 0, and that enough of them ran to mean something. */
import {
  ADD_TEST_COMMAND,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type CommandListing,
  type CommandResult,
  type Counts,
  commandKind,
  type Examined,
  type FaultRecord,
  type History,
  type LogLine,
  parseAssertionLine,
  type TestCommand,
  TRAITS,
  type Warning,
  warning,
  withWarnings,
} from '../src/index.ts';
import { Findings, nothingExamined, unknownResult, validResult } from './lib/findings.ts';
import { parseOptions } from './lib/options.ts';
import { counted, listed as inWords } from './lib/wording.ts';

const NAME = 'test-commands';
const SETUP_COMPLETE = /"antithesis_setup"\s*:\s*\{.*"status"\s*:\s*"complete"/;
const NOTHING_TESTED =
  'nothing was tested: the project has no test command, client, assertion, health check or open published ' +
  `TCP port; to check its data, ${ADD_TEST_COMMAND}; to check that a service recovers, give it a \`healthcheck\`, ` +
  'or on Kubernetes a `readinessProbe`';

export function testCommands(): Checker {
  return {
    name: NAME,
    anomalyTraits: { 'command-failed': TRAITS.inconsistent },
    curableByWaiting: ['command-failed'],
    readsLogs: true,
    check,
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every test command that was not killed exits with code 0',
  anomalies: { 'command-failed': 'A test command exited with a non-zero code.' },
  create(options) {
    parseOptions(NAME, options, {});
    return testCommands();
  },
};
export default plugin;

interface Execution extends CommandResult {
  /** Index of the invocation. */
  readonly op: number;
  readonly fromMs: number;
  readonly toMs: number;
}

function check(history: History, { logs = [], faults }: CheckContext): CheckResult {
  const { executions, listed, skipped, services } = read(history);
  const effective = faults.filter(({ effectCount }) => effectCount > 0);
  if (services.size > 0) {
    const result = checkProbes(
      services,
      reportsAssertions(logs),
      lateSetup(logs, effective[0]?.atMs, 'first fault'),
      warning('liveness-only', { tcpOnlyPorts: probedPorts(history, 'tcpOnlyPorts') }),
    );
    const stats = { ...result.stats, probeCounts: countProbes(history) };
    return withUnreachablePorts({ ...result, stats }, history);
  }
  if (executions.length === 0) return nothingExamined(NAME, 'executions', 'no test command ran');
  if (executions.some(({ phase }) => phase !== undefined)) return checkExistingTests(executions, effective);
  // A first_ command that succeeds may itself be what completes the setup.
  const early = executions.filter((each) => !isOf(each, 'first') || each.exitCode !== 0);
  const startMs = early.reduce((min, each) => Math.min(min, each.fromMs), Infinity);
  const late = lateSetup(logs, startMs, 'first command');
  if (late !== undefined) return unknownResult(NAME, late);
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
      // A command's exit code does not say whether the command saw a wrong result or an error.
      mayBeError: true,
      ...(output.length === 0 ? {} : { steps: [['Its output ended with:', ...output].join('\n')] }),
    }));
  }
  const killed = executions.filter(({ exitCode }) => exitCode === null).length;
  const scope = `${counted(executions.length, 'execution')}${killed === 0 ? '' : `, ${killed} killed`}`;
  // A command that was killed may still have reported assertions.
  const count = executions.length - (reportsAssertions(logs) ? 0 : killed);
  const examined: Examined = { count, unit: 'executions' };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const gap =
    gapOf({ executions, listed, skipped }, reportsAssertions(logs)) ?? missedFaults(executions, effective);
  if (gap !== undefined) return { ...unknownResult(NAME, gap), stats };
  const note = skipped.length === 0 ? '' : `; ${counted(skipped.length, 'finally_ command')} skipped`;
  return validResult({ checker: NAME, summary: `${scope}: none failed${note}`, stats, examined });
}

/** Existing tests have passed twice before the history begins. Faults excuse all but the last run. */
function checkExistingTests(executions: readonly Execution[], faults: readonly FaultRecord[]): CheckResult {
  const name = `the tests "${executions[0]!.command}"`;
  const failed = executions.filter(({ exitCode }) => exitCode !== 0);
  const early = failed.find(({ toMs }) => faults.every(({ atMs }) => toMs < atMs));
  if (early !== undefined) {
    const when = `at ${seconds(early.toMs)}, before any fault`;
    return unknownResult(
      NAME,
      `${name} failed ${when}, so they are flaky or cannot be repeated; see the log of ${early.service}`,
    );
  }
  const final = executions.findLast(({ phase }) => phase === 'final');
  if (final === undefined || faults.some(({ untilMs }) => (untilMs ?? Infinity) > final.fromMs))
    return unknownResult(NAME, `${name} did not run after the last fault was healed`);
  if (final.exitCode === null)
    return unknownResult(NAME, `${name} did not finish after recovery; if they are slow, raise --op-timeout`);
  const scope = counted(executions.length, 'execution');
  const stats = { passed: executions.length - failed.length, failed: failed.length };
  const examined: Examined = { count: executions.length, unit: 'executions' };
  if (final.exitCode === 0) {
    const when = faults.length > 0 ? ' under faults' : '';
    const counting = failed.length > 0 ? ' (an "ok" operation only means that the tests ran)' : '';
    const summary = `${scope}: ${failed.length} failed${when}, and the tests pass at the end${counting}`;
    const isUnaffected = faults.length > 0 && failed.length === 0;
    const warnings = isUnaffected ? [warning('tests-unaffected', { subject: name })] : [];
    return withWarnings(validResult({ checker: NAME, summary, stats, examined }), warnings);
  }
  const findings = new Findings();
  findings.add('command-failed', () => ({
    message: `${name} passed before the faults, but fail after recovery (exit code ${final.exitCode})`,
    ops: [final.op],
    mayBeError: true,
    steps: [
      ['Their output ended with:', ...(final.output ?? [])].join('\n'),
      'Either the system has not recovered, or the tests cannot cope with data that they left earlier.',
    ],
  }));
  return findings.result({ checker: NAME, scope, stats, examined });
}

function reportsAssertions(logs: readonly LogLine[]): boolean {
  return logs.some(({ text }) => {
    const parsed = parseAssertionLine(text);
    return parsed !== undefined && 'hit' in parsed && parsed.hit;
  });
}

interface Commands {
  readonly executions: readonly Execution[];
  readonly listed: readonly TestCommand[];
  readonly skipped: readonly TestCommand[];
}

/** Why a run without a failed command still shows nothing. */
function gapOf({ executions, listed, skipped }: Commands, hasAssertions: boolean): string | undefined {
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

/** A singleton driver runs once, and need not be able to run twice, so it may end before the first fault. */
function missedFaults(executions: readonly Execution[], faults: readonly FaultRecord[]): string | undefined {
  const drivers = executions.filter((each) =>
    isOf(each, 'parallel_driver', 'serial_driver', 'singleton_driver'),
  );
  const load = drivers.length > 0 ? drivers : executions.filter((each) => isOf(each, 'anytime'));
  const fromMs = load.reduce((min, each) => Math.min(min, each.fromMs), Infinity);
  const last = load.reduce((a, b) => (b.toMs > a.toMs ? b : a));
  if (
    faults.length === 0 ||
    faults.some(({ atMs, untilMs }) => atMs <= last.toMs && (untilMs ?? Infinity) >= fromMs)
  )
    return undefined;
  return (
    `no fault overlapped a driver: ${nameOf(last)} ended at ${seconds(last.toMs)}, and the first fault came at ` +
    `${seconds(faults[0]!.atMs)}; make it run longer, rename it to serial_driver_…, or lower --nemesis-interval`
  );
}

/** What happens before the system has announced that it is set up says nothing about it. */
function lateSetup(logs: readonly LogLine[], startMs: number | undefined, what: string): string | undefined {
  const atMs = logs.reduce(
    (min, { text, timeNs }) => (SETUP_COMPLETE.test(text) ? Math.min(min, timeNs / 1e6) : min),
    Infinity,
  );
  if (atMs === Infinity || startMs === undefined || atMs <= startMs) return undefined;
  return (
    `the system reported antithesis_setup at ${seconds(atMs)}, after the ${what}; ` +
    'to wait for it, pass --set waitForSetup=yes or set x-faultline.waitForSetup'
  );
}

/** What the latest successful probe of each service found; null if there was none. */
type Probed = ReadonlyMap<string, string | null>;

/** A probe may fail under faults. Exits, the final health and assertions have results of their own. */
function checkProbes(
  services: Probed,
  hasAssertions: boolean,
  lateReason: string | undefined,
  livenessOnly: Warning,
): CheckResult {
  const where = (found: string | null) => [...services.keys()].filter((name) => services.get(name) === found);
  const [unseen, unchecked, finished] = [where(null), where('running'), where('finished')];
  if (lateReason !== undefined) return unknownResult(NAME, lateReason);
  if (unseen.length > 0) return unknownResult(NAME, `no probe of ${inWords(unseen)} succeeded`);
  if (finished.length === services.size) return unknownResult(NAME, 'every service has exited');
  const count = services.size - (hasAssertions ? 0 : unchecked.length + finished.length);
  const summary = [
    'no test commands, so the verdict covers only exits, health checks, ports and assertions',
    ...(unchecked.length > 0 ? [`no health check or open published port in ${inWords(unchecked)}`] : []),
    ...(finished.length > 0 ? [`${inWords(finished)} ran to completion`] : []),
  ].join('; ');
  const result = validResult({
    checker: NAME,
    summary,
    stats: Object.fromEntries(services),
    examined: { count, unit: 'services', ifNone: NOTHING_TESTED, isSituational: true },
  });
  return withWarnings(result, count > 0 && !hasAssertions ? [livenessOnly] : []);
}

/** The ports in this field of each service's latest successful probe, as `service:port`. */
function probedPorts(history: History, field: 'tcpOnlyPorts' | 'loopbackPorts'): string[] {
  const latest = new Map<unknown, unknown[]>();
  for (const { type, f, value } of history) {
    if (type !== 'ok' || f !== 'probe') continue;
    const { service, [field]: ports } = (value ?? {}) as Record<string, unknown>;
    latest.set(service, Array.isArray(ports) ? ports : []);
  }
  return [...latest].flatMap(([service, own]) => own.map((port) => `${service}:${port}`)).sort();
}

/** The verdict stays, because such a port may be a debugger's. */
function withUnreachablePorts(result: CheckResult, history: History): CheckResult {
  const ports = probedPorts(history, 'loopbackPorts');
  return withWarnings(
    result,
    ports.length === 0 ? [] : [warning('loopback-ports', { subject: inWords(ports) })],
  );
}

function countProbes(history: History): Counts {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { index, type, f } of history)
    if (type === 'invoke' && f === 'probe') counts[history.outcomeOf(index)]++;
  return counts;
}

function read(history: History): Commands & { readonly services: Probed } {
  const services = new Map<string, string | null>();
  const executions: Execution[] = [];
  const listed: TestCommand[] = [];
  const skipped: TestCommand[] = [];
  const invocations = new Map<unknown, Pick<Execution, 'op' | 'fromMs'>>();
  for (const { index, process, type, f, value, timeNs } of history) {
    if (type === 'invoke') invocations.set(process, { op: index, fromMs: timeNs / 1e6 });
    const invocation = invocations.get(process);
    if (type === 'invoke' || type === 'fail' || invocation === undefined) continue;
    const op = { ...invocation, toMs: timeNs / 1e6 };
    if (f === 'run' && isCommand(value)) executions.push(executionOf(value, op));
    if (f === 'probe' && type === 'ok') {
      const { service, found } = (value ?? {}) as { service?: string; found?: unknown };
      if (service !== undefined && services.has(service)) services.set(service, String(found));
    }
    if ((f !== 'setup' && f !== 'list-final') || type !== 'ok') continue;
    const listing = (value ?? {}) as Partial<Record<keyof CommandListing, unknown>>;
    if (isCommand(listing.first)) executions.push(executionOf(listing.first, op));
    if (Array.isArray(listing.services))
      for (const service of listing.services) if (!services.has(service)) services.set(String(service), null);
    listed.push(...commandsIn(listing.commands));
    skipped.push(...commandsIn(listing.skipped));
  }
  return { executions, listed, skipped, services };
}

/** An operation that timed out has the invocation's value, without an exit code. */
function executionOf(value: TestCommand, op: Pick<Execution, 'op' | 'fromMs' | 'toMs'>): Execution {
  const { service, command, exitCode, output, phase } = value as Partial<CommandResult> & TestCommand;
  const code = typeof exitCode === 'number' ? exitCode : null;
  return {
    service,
    command,
    exitCode: code,
    output: Array.isArray(output) ? output : [],
    ...(phase && { phase }),
    ...op,
  };
}

function commandsIn(value: unknown): TestCommand[] {
  return Array.isArray(value) ? value.filter(isCommand) : [];
}

function isCommand(value: unknown): value is TestCommand {
  const { service, command } = (value ?? {}) as Partial<TestCommand>;
  return typeof service === 'string' && typeof command === 'string';
}

function isOf({ command }: TestCommand, ...kinds: readonly string[]): boolean {
  return kinds.includes(commandKind(command) ?? '');
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

function nameOf({ service, command }: TestCommand): string {
  return `${command} in ${service}`;
}
