/** Learns resources in the main process, for the workers of a seed loop, and shows what was learned. */

import { learnedLines } from '../catalog/resources-yaml.ts';
import { learnedScenario } from '../run/check-only.ts';
import { type LearningReports, type SharedCheck, sharedCheck } from '../run/learned-resources.ts';
import { describedClientOf } from '../target/described-client.ts';
import type { Context } from './context.ts';
import { type SeedSpec, scenarioOf } from './seeds/seed.ts';

/** Checks with different settings mostly learn the same, which a command shows only once. */
export function learningReports({ catalog, observer }: Context): LearningReports {
  return {
    onOutdated: (text) => catalog.once(`shown ${text}`, async () => observer.note(`faultline: ${text}`)),
    onLearned: (learned, given) =>
      catalog.once(`shown ${JSON.stringify(learned)}`, async () => {
        const lines = await learnedLines(learned, given);
        if (lines.length > 0) observer.listing?.(lines);
      }),
  };
}

/** Makes the check that the seed needs, unless an earlier seed has. Undefined if the seed needs none. */
export async function checkForSeed(
  spec: SeedSpec,
  context: Context,
  onPhase: (doing: string) => void = () => {},
): Promise<SharedCheck | undefined> {
  const { catalog, signal, observer } = context;
  const onNote = (text: string): void => observer.note(`faultline: ${text}`);
  const { target } = 'input' in spec ? spec.input : spec.scenario;
  const hasResources = async (): Promise<boolean> =>
    describedClientOf((await catalog.target(target)).plugin, 'resources') !== undefined;
  try {
    if (!(await catalog.once(`has resources ${target}`, hasResources))) return undefined;
    const scenario = await scenarioOf(spec, catalog);
    await learnedScenario({ scenario, catalog, signal, onPhase, onNote, ...learningReports(context) });
    return await sharedCheck(scenario, catalog);
  } catch {
    // The seed meets the same error, and reports it with its reproduce command.
    return undefined;
  }
}
