/** `faultline test`: runs one scenario, or a shrunk run from its file. */
import path from 'node:path';
import { BadInputError } from '../core/errors.ts';
import { isSimulated, type Scenario } from '../core/scenario.ts';
import { exitCodeOf } from '../core/verdict/verdict.ts';
import type { Observer } from '../engine/context.ts';
import { tuneForSingleRun } from '../engine/pool/v8-flags.ts';
import { test as runTest, type TestRequest } from '../engine/test.ts';
import { isReproductionFile, readReproduction } from '../store/reproduction-file.ts';
import { authorizeModules } from '../store/scenario-modules.ts';
import { caseOfRun, incompleteCase } from '../text/results/case.ts';
import { mark, runLines } from '../text/run.ts';
import { runJson } from '../text/run-json.ts';
import type { RecordedRun } from '../views/seed.ts';
import type { Command, CommandOutcome, Session } from './command.ts';
import { contextOf } from './context.ts';
import { HOST_OPTIONS } from './host-options.ts';
import { recordingOf } from './inputs.ts';
import type { Options } from './option.ts';
import { FAULT_OPTIONS, LOAD_OPTIONS, scenarioInput, TARGET_OPTIONS } from './scenario-options.ts';
import type { Terminal } from './terminal.ts';

/** Up to about this many operations, compiling the simulator takes longer than it saves. */
const SHORT_RUN_OPS = 50_000;

export const test: Command = async (options, session) => {
  const { terminal } = session;
  const subject = await subjectOf(options, terminal);
  const address = options.text('metrics');
  const metrics =
    address === undefined ? null : await (await import('./run-metrics.ts')).RunMetrics.serve(address);
  const { trackRun } = contextOf(session).observer;
  return testSubject(subject, options, session, {
    runStored: (run) => terminal.print(runLines(run, terminal.paint)),
    trackRun(scenario, position) {
      if (position === undefined && isShortSimulation(scenario)) tuneForSingleRun();
      const tracker = trackRun(scenario, position);
      return metrics?.track(scenario, tracker) ?? tracker;
    },
  });
};

function isShortSimulation({ on, rate, timeLimitS }: Scenario): boolean {
  return isSimulated({ on }) && rate * timeLimitS <= SHORT_RUN_OPS;
}

/** Runs the seeds and builds the outcome. `observer.runStored` must print each run. */
export async function testSubject(
  subject: TestRequest['subject'],
  options: Options,
  session: Session,
  observer: Partial<Observer>,
): Promise<CommandOutcome> {
  const { terminal } = session;
  const context = contextOf(session);
  const { valid, causes, gaps, runs } = await runTest(
    { subject, recording: recordingOf(options) },
    { ...context, observer: { ...context.observer, ...observer } },
  );
  terminal.print(gaps.map((gap) => `  ${mark('unknown', terminal.paint)} ${gap}`));
  const last = runs.at(-1)!;
  const cases = runs.map(caseOfRun);
  return {
    exitCode: exitCodeOf(valid),
    json: {
      ...runJson(last),
      valid,
      reasons: [...last.result.reasons, ...gaps],
      causes: gaps.length === 0 ? last.result.causes : causes,
      tests: runs.map(testJson),
    },
    cases: gaps.length === 0 ? cases : [...cases, incompleteCase(cases[0]!.subject, 'all seeds', gaps)],
  };
}

/** Options that the file of a shrunk run fixes. */
const FIXED_BY_FILE = [
  ...Object.keys({ ...TARGET_OPTIONS, ...LOAD_OPTIONS, ...FAULT_OPTIONS, ...HOST_OPTIONS }),
  'test-count',
  'metrics',
];

async function subjectOf(options: Options, terminal: Terminal): Promise<TestRequest['subject']> {
  const file = options.text('target');
  if (!isReproductionFile(file)) {
    if (options.has('module'))
      throw new BadInputError('bad-option', '--module applies only to the file of a shrunk run');
    return { input: await scenarioInput(options), count: options.whole('test-count', 1) ?? 1 };
  }
  const other = FIXED_BY_FILE.find((name) => options.has(name));
  if (other !== undefined)
    throw new BadInputError(
      'bad-option',
      `${file} describes the whole run; omit --${other}, or edit the file`,
    );
  const { scenario: stored, plan } = readReproduction(file);
  const { scenario, notes } = authorizeModules(stored, { origin: file, given: options.list('module') ?? [] });
  for (const note of notes) terminal.note(note);
  return { scenario: { ...scenario, file }, plan };
}

function testJson({ dir, result: { scenario, valid, traceHash } }: RecordedRun): object {
  return { seed: scenario.seed, valid, run: path.resolve(dir), traceHash };
}
