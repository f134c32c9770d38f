/** The engine's context for a command: progress goes to the terminal, and signals stop the work. */
import { Catalog } from '../catalog.ts';
import type { Context, Observer } from '../engine/context.ts';
import { WALL_CLOCK } from '../engine/time-budget.ts';
import { announcement, headline } from '../text/run.ts';
import type { Session } from './command.ts';
import { RunProgress } from './progress/run-progress.ts';
import { SeedProgress } from './progress/seed-progress.ts';
import { shrinkProgress } from './progress/shrink-progress.ts';
import { stepProgress } from './progress/step-progress.ts';

export function contextOf(session: Session, { isVerbose = false } = {}): Context {
  const {
    terminal,
    interrupt,
    catalog = new Catalog([], session.stdin),
    clock = WALL_CLOCK,
    launcher,
  } = session;
  const { signal } = interrupt;
  const observer: Observer = {
    note: (message) => terminal.note(message),
    ...(isVerbose && { listing: (lines) => terminal.verbatim(lines.join('\n'), 'stderr') }),
    trackRun(scenario, position) {
      terminal.note(announcement(scenario, position));
      return new RunProgress(scenario, terminal, signal);
    },
    runStored: ({ result, dir }) => terminal.note(`${headline(result, terminal.paint)}  ${dir}`),
    trackSeeds: (extent) => new SeedProgress(extent, terminal),
    trackStep: (activity) => stepProgress(activity, terminal),
    trackShrinking: (budgetMs, replays) => shrinkProgress(budgetMs, replays, terminal),
  };
  return {
    catalog,
    signal,
    observer,
    clock,
    launcher,
    onForcedExit: (cleanup) => interrupt.onForcedExit(cleanup),
  };
}
