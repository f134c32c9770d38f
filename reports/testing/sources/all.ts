/** Every source of histories for a checker. */
import { CYCLES } from './cycles.ts';
import { fuzzedSources } from './fuzzed.ts';
import { LIVENESS } from './liveness.ts';
import { OBJECTS } from './objects.ts';
import { RESOURCES } from './resources.ts';
import { SERVICES } from './services.ts';
import type { Source } from './source.ts';
import { VALUES } from './values.ts';

export async function sourcesOf(checker: string): Promise<Source[]> {
  const generated = [CYCLES, LIVENESS, OBJECTS, RESOURCES, SERVICES, VALUES].flatMap(
    (each) => each[checker] ?? [],
  );
  return [...(await fuzzedSources(checker)), ...generated];
}
