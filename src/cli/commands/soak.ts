/** `faultline soak`: runs many seeds, each with its own sampled faults and load. */

import path from 'node:path';
import { JOBS_MAX } from '../../core/limits.ts';
import { ROUNDS_MAX } from '../../core/scenario-rounds.ts';
import { exitCodeOf } from '../../core/verdict/verdict.ts';
import { withWarnings } from '../../core/warnings/warning.ts';
import { soak as runSoak } from '../../engine/soak.ts';
import { type Case, caseOf, incompleteCase } from '../../text/results/case.ts';
import { soakAnnouncement, soakJson, soakLines } from '../../text/soak.ts';
import { recoveryWarnings } from '../../views/run-warnings.ts';
import type { SoakResult } from '../../views/seed.ts';
import type { Command } from '../command.ts';
import { contextOf } from '../context.ts';
import { soakInput } from '../options/bug-hints.ts';
import { recordingOf } from '../options/inputs.ts';
import { openLcov, writeLcov } from '../options/lcov-file.ts';
import { endingLines } from '../run-ending.ts';

export const soak: Command = async (options, session) => {
  const { terminal } = session;
  const isVerbose = options.flag('verbose');
  const context = contextOf(session, { isVerbose });
  const lcov = options.text('lcov');
  const budgetMs = options.budgetMs();
  // A user who limits a soak only by its seeds expects each of them to be short.
  const isCounted = options.has('seeds') && budgetMs === undefined;
  const result = await runSoak(
    {
      ...(await soakInput(options, context.catalog, (text) => terminal.note(`faultline: ${text}`))),
      ...(budgetMs !== undefined && { budgetMs, seeds: options.whole('seeds', 1) ?? Infinity }),
      open: 'sampled',
      recipes: options.list('recipe'),
      roundsPerSeed: options.whole('rounds-per-seed', 1, ROUNDS_MAX) ?? (isCounted ? 1 : 'fitted'),
      firstSeed: options.whole('first-seed', 0) ?? 0,
      workers: options.whole('jobs', 1, JOBS_MAX),
      keepGoing: options.flag('keep-going'),
      scouts: !options.flag('no-scout'),
      functionsOf: options
        .list('functions-of')
        ?.flatMap((name) => (name === 'none' ? [] : path.basename(name))),
      recording: recordingOf(options),
      onStart(subject) {
        if (lcov !== undefined) openLcov(lcov, subject);
        terminal.note(soakAnnouncement(subject));
      },
    },
    context,
  );
  const wantsCoverage = lcov !== undefined || options.has('functions-of');
  terminal.print(soakLines(result, terminal.paint, isVerbose || wantsCoverage));
  if (result.failure !== null) terminal.print(endingLines(result.failure));
  if (lcov !== undefined) writeLcov(lcov, result.coverage.files);
  return {
    exitCode: exitCodeOf(result.valid),
    json: soakJson(result),
    cases: casesOf(result),
    summary: result.summary,
  };
};

function casesOf(soaked: SoakResult): Case[] {
  const { subject, results, runs, gaps, skippedSeeds } = soaked;
  const cases = results.map((result) => {
    const { dir = null, report = null } = runs.get(result.seed) ?? {};
    const slow = recoveryWarnings({ slowestRecovery: result.slowestRecovery });
    return {
      ...caseOf(withWarnings(result, slow), { run: dir, report }),
      isSkipped: skippedSeeds.includes(result.seed),
    };
  });
  const { target, workload, on } = subject;
  return gaps.length === 0
    ? cases
    : [...cases, incompleteCase(`${target} ${workload} on ${on}`, 'all seeds', gaps)];
}
