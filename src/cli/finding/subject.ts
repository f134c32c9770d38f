/** Selects what a finding describes: the smallest form of a stored failure, and its explanation. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import type { Failure, Reproduction } from '../../core/reproduction.ts';
import { isSimulated, type Scenario } from '../../core/scenario.ts';
import type { Context } from '../../engine/context.ts';
import { causeOfStored } from '../../engine/explain/original-run.ts';
import { failureOf } from '../../engine/shrink.ts';
import { containedPath } from '../../store/contained-file.ts';
import { readReproduction } from '../../store/reproduction-file.ts';
import { FILES } from '../../store/run-directory.ts';
import { authorizeModules } from '../../store/scenario-modules.ts';
import { readRun, readScenario, type StoredRun } from '../../store/stored-run.ts';
import { displayPath } from '../../text/format.ts';
import type { Cause } from '../../views/report.ts';

export interface Subject {
  /** Its modules are cleared for loading. */
  readonly scenario: Scenario;
  readonly failure: Failure;
  readonly cause: Cause;
  readonly isShrunk: boolean;
  /** Only for a real failure: the result of the run that the finding describes. */
  readonly result?: StoredRun['result'];
  /** Only for a simulated failure. */
  readonly shrunk?: Reproduction;
}

/** `given` are the files of `--module`. */
export function readSubject(stored: StoredRun, given: readonly string[], { observer }: Context): Subject {
  const subject = isSimulated(stored.scenario) ? simulatedSubject(stored) : realSubject(stored);
  const { scenario, notes } = authorizeModules(subject.scenario, { origin: stored.dir, given });
  for (const note of notes) observer.note(note);
  return { ...subject, scenario };
}

function simulatedSubject(stored: StoredRun): Subject {
  const { dir, cause } = stored;
  const file = containedPath(dir, FILES.shrunk);
  // Only the explanation of a shrunk run has a command.
  if (!existsSync(file) || cause?.reproduce === undefined) {
    const remedy = `run "faultline explain ${quoted(displayPath(dir))}" first`;
    const advice = cause
      ? `, but "explain" stopped before it had both; ${remedy}, and let it finish. ` +
        'If its budget runs out, it prints the command with a larger --budget'
      : `; ${remedy}`;
    throw new BadInputError('bad-option', `a finding needs a shrunk run and its conclusion${advice}`);
  }
  const shrunk = readReproduction(file);
  if (!isSimulated(shrunk.scenario))
    throw new BadInputError('malformed-run', `${file} is not simulated, although its run is`);
  return { scenario: shrunk.scenario, failure: shrunk.failure, cause, isShrunk: true, shrunk };
}

function realSubject(stored: StoredRun): Subject {
  const source = stored.scenario.transfer?.source ?? stored.scenario.file;
  if (source !== undefined)
    throw new BadInputError('bad-option', `this run replays ${quoted(source)}; export the original run`);
  if (stored.scenario.hasPipedManifests)
    throw new BadInputError('bad-option', 'this run read manifests from standard input; test them as a file');
  const rerun = shrunkRerun(stored);
  const described = rerun ?? stored;
  const failure = failureOf(described);
  // An explanation with a command describes a rerun, and any other the original run.
  const isExplained = rerun !== undefined && stored.cause?.reproduce !== undefined;
  const cause = isExplained ? stored.cause! : causeOfStored(described, failure);
  const { scenario, result } = described;
  return { scenario, failure, cause, isShrunk: rerun !== undefined, result };
}

/** Shrinking retains a failing rerun of its schedule. Only that run records the shrunk load and length. */
function shrunkRerun(stored: StoredRun): StoredRun | undefined {
  const dir = realpathSync(stored.dir);
  const schedule = path.join(path.basename(dir), FILES.schedule);
  if (!existsSync(containedPath(dir, FILES.schedule))) return undefined;
  const siblings = readdirSync(path.dirname(dir), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => path.join(path.dirname(dir), name));
  for (const sibling of siblings.sort().reverse()) {
    try {
      const rerun = readScenario(sibling).schedule?.file.endsWith(schedule) ? readRun(sibling) : undefined;
      if (rerun?.result?.valid === false) return rerun;
    } catch (thrown) {
      // A damaged neighbour says nothing about this run.
      if (!(thrown instanceof BadInputError)) throw thrown;
    }
  }
  return undefined;
}
