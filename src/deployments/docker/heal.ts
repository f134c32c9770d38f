/** Removes the containers and networks of runs whose control process has died. */
import { FaultlineError } from '../../core/errors.ts';
import { connectEngine, type Engine } from './engine.ts';
import { DIRECTORY_LABEL, isAbandoned, RUN_LABEL } from './labels.ts';
import { findMade, removeRun } from './removal.ts';

/** Resolves to one message per run that it cleaned up. Active runs are not touched. */
export async function healEngine(): Promise<string[]> {
  const engine = await engineIfAny();
  if (engine === null) return [];
  const abandoned = (await findMade(engine)).filter(({ labels }) => isAbandoned(labels));
  const directories = new Map(abandoned.map(({ labels }) => [labels[RUN_LABEL]!, labels[DIRECTORY_LABEL]]));
  const done: string[] = [];
  for (const [run, directory] of directories) {
    const names = await removeRun(engine, run);
    if (names.length > 0) done.push(`removed ${names.join(', ')}, left behind by ${directory}`);
  }
  return done;
}

/** Without a usable engine there is nothing to clean up. */
async function engineIfAny(): Promise<Engine | null> {
  try {
    return await connectEngine();
  } catch (error) {
    if (error instanceof FaultlineError && error.code === 'no-engine') return null;
    throw error;
  }
}
