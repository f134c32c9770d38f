/** `faultline replay --on`: runs a simulated failure on a real deployment. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { unknownName } from '../../core/nearest.ts';
import { isShrunk, TRANSFER_FORMS, type TransferForm } from '../../core/scenario.ts';
import { exitCodeOf } from '../../core/verdict/verdict.ts';
import { readShrunk } from '../../engine/fix/known-failure.ts';
import { failureOf, worstFailure } from '../../engine/shrink.ts';
import { planOfStored } from '../../engine/stored-run.ts';
import type { Destination, SimulatedFailure } from '../../engine/transfer/forms.ts';
import { isObservable, transfer } from '../../engine/transfer.ts';
import { isReproductionFile } from '../../store/reproduction-file.ts';
import { FILES } from '../../store/run-directory.ts';
import { standsForRun } from '../../store/run-list.ts';
import { displayPath } from '../../text/format.ts';
import { caseOfRun, incompleteCase } from '../../text/results/case.ts';
import { nextStepLines } from '../../text/run.ts';
import {
  realRunLine,
  summarizeTransfer,
  transferJson,
  transferLines,
  transferSummary,
} from '../../text/transfer.ts';
import type { RecordedRun } from '../../views/seed.ts';
import { leadingRun, type Transfer, transferVerdict } from '../../views/transfer.ts';
import type { Command } from '../command.ts';
import { contextOf } from '../context.ts';
import { hostsInput } from '../options/host-options.ts';
import { runsDirOf, storedRun, withModules } from '../options/inputs.ts';
import { kubernetesInput } from '../options/kubernetes-options.ts';
import type { Options } from '../options/option.ts';
import { endingLines } from '../run-ending.ts';
import type { Terminal } from '../terminal.ts';

/** Each form gets two attempts. */
const DEFAULT_COUNT = 2 * TRANSFER_FORMS.length;

export const replayOn: Command = async (options, session) => {
  const { terminal } = session;
  const result = await transfer(
    {
      destination: givenDestination(options),
      count: options.whole('test-count', 1) ?? DEFAULT_COUNT,
      form: givenForm(options),
      known: simulatedFailure(options, terminal),
      runsDir: runsDirOf(options),
      onRun: (run, number) => terminal.print([realRunLine(run, number)]),
    },
    contextOf(session),
  );
  const leading = leadingRun(result);
  terminal.print([
    ...transferLines(result, terminal.paint),
    ...(leading ? closingLines(result, leading) : []),
  ]);
  const cases = result.runs.map(({ run, form }, i) => ({
    ...caseOfRun(run),
    name: `run ${i + 1} (${form})`,
  }));
  const whole = incompleteCase(cases[0]?.subject ?? result.source, 'all runs', [transferSummary(result)]);
  return {
    exitCode: exitCodeOf(transferVerdict(result)),
    json: transferJson(result),
    cases: leading ? cases : [...cases, whole],
    summary: summarizeTransfer(result),
  };
};

/**
 * If a real run has confirmed the failure, the next command explains the simulated run. For the real run,
 * `explain` would search the simulator again, and might find another cause.
 */
function closingLines(result: Transfer, leading: RecordedRun): string[] {
  const isConfirmed = result.runs.some(({ outcome }) => outcome === 'same');
  const hasSourceRun = !isReproductionFile(result.source);
  return isConfirmed && hasSourceRun ? nextStepLines(leading, result.source) : endingLines(leading);
}

function givenForm(options: Options): TransferForm | undefined {
  const given = options.text('form');
  const form = TRANSFER_FORMS.find((each) => each === given);
  if (given === undefined || form !== undefined) return form;
  throw new BadInputError('unknown-name', unknownName('form', given, TRANSFER_FORMS));
}

function givenDestination(options: Options): Destination {
  const [hosts, kubernetes] = [hostsInput(options), kubernetesInput(options)];
  if (hosts === undefined && options.has('nodes'))
    throw new BadInputError(
      'bad-option',
      'the failure fixes the number of nodes; --nodes only names SSH hosts',
    );
  const startTimeoutS = options.duration('start-timeout');
  return {
    on: options.text('on')!,
    ...(hosts && { hosts }),
    ...(kubernetes && { kubernetes }),
    ...(startTimeoutS !== undefined && { startTimeoutS }),
  };
}

/** The source is a real path, because the first real run becomes `latest`. */
function simulatedFailure(options: Options, terminal: Terminal): SimulatedFailure {
  const given = options.list('module') ?? [];
  const named = options.text('run');
  if (isReproductionFile(named) && !standsForRun(named)) {
    const shrunk = readShrunk({ source: named, given, note: (text) => terminal.note(text) });
    return { ...shrunk, source: displayPath(realpathSync(named)) };
  }
  const stored = withModules(storedRun(options, 'replay'), options, terminal);
  const { scenario } = stored;
  const source = displayPath(realpathSync(stored.dir));
  const file = path.join(source, FILES.shrunk);
  const known = existsSync(file)
    ? readShrunk({ source: file, given })
    : { scenario, failure: failureOf(stored), plan: planOfStored(stored) };
  // A broken invariant often has a consequence that clients see, and that a real run can therefore show.
  const visible = worstFailure(stored.result?.results.filter(isObservable) ?? []);
  const failure = isObservable(known.failure) ? known.failure : (visible ?? known.failure);
  return { ...known, failure, source, ...(!isShrunk(scenario) && { original: scenario }) };
}
