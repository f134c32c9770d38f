/** `faultline replay`: repeats a stored run. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import { exitCodeOf } from '../../core/verdict/verdict.ts';
import { replay as replayRun } from '../../engine/replay.ts';
import { FILES } from '../../store/run-directory.ts';
import { labelled } from '../../text/format.ts';
import { caseOfRun } from '../../text/results/case.ts';
import { findingLines } from '../../text/run.ts';
import { runJson } from '../../text/run-json.ts';
import type { Command } from '../command.ts';
import { contextOf } from '../context.ts';
import type { ReplayJson } from '../json-objects.ts';
import { runsDirOf, storedRun, withModules } from '../options/inputs.ts';
import { TRANSFER_GROUPS } from '../options/transfer-options.ts';
import { endingLines } from '../run-ending.ts';

export const replay: Command = async (options, session) => {
  if (options.has('on')) return (await import('./replay-on.ts')).replayOn(options, session);
  const misplaced = Object.values(TRANSFER_GROUPS)
    .flatMap(Object.keys)
    .find((name) => options.has(name));
  if (misplaced !== undefined) throw new BadInputError('bad-option', `--${misplaced} applies only with --on`);
  const { terminal } = session;
  const stored = withModules(storedRun(options, 'replay'), options, terminal);
  const given = options.text('run')!;
  if (path.basename(given) === FILES.shrunk)
    terminal.note(
      `replaying the original run; to run the shrunk one: npx --no-install faultline test ${quoted(given)}`,
    );
  const request = { stored, runsDir: runsDirOf(options), save: options.flag('save') };
  const { run, isStored, comparison, search } = await replayRun(request, contextOf(session));
  const report = path.join(run.dir, FILES.report);
  const failsAgain = run.result.valid === false && stored.result?.valid === false;
  terminal.print([
    ...findingLines(run.result, terminal.paint, options.flag('verbose')),
    ...(comparison?.fingerprintChanges ?? []).map((change) => labelled('fingerprint', change)),
    ...(comparison === null ? [] : [labelled('replay', comparison.summary)]),
    ...(search === undefined ? [] : [labelled('search', search.summary)]),
    ...(isStored || failsAgain ? endingLines({ ...run, report: existsSync(report) ? report : null }) : []),
  ]);
  return {
    exitCode: exitCodeOf(run.result.valid),
    json: {
      ...runJson(run),
      replayOf: path.resolve(stored.dir),
      comparison,
      ...(search && { search }),
    } satisfies ReplayJson,
    cases: [caseOfRun(run)],
  };
};
