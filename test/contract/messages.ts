/** Collects the encoded messages of a target's nodes and clients from a simulated run. */

import type { Catalog as AnyCatalog, Found } from '../../src/catalog.ts';
import { Catalog } from '../../src/catalog.ts';
import type { Codec, Target } from '../../src/index.ts';
import { Reader, Writer } from '../../src/index.ts';
import type { ScenarioInput } from '../../src/run/resolve.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';

const SAMPLES_MAX = 5000;

/** Simulates the scenario. `samples` holds the first messages of the run, encoded. */
export async function recordedRun(input: ScenarioInput, catalog: AnyCatalog) {
  const found = await catalog.find('target', input.target);
  const samples: Uint8Array[] = [];
  const protocol = recording(found.plugin.protocol, samples);
  const recorder = new OneTargetCatalog({ ...found, plugin: { ...found.plugin, protocol } });
  const scenario = await resolveScenario(input, recorder);
  return { scenario, outcome: await run({ scenario, catalog: recorder }), samples };
}

/** The catalog, with its target replaced by this one. */
class OneTargetCatalog extends Catalog {
  readonly #target: Found<Target>;

  constructor(target: Found<Target>) {
    super();
    this.#target = target;
  }

  override async find(kind: never, name: string): Promise<never> {
    if (kind === 'target') return this.#target as never;
    return (await super.find(kind, name)) as never;
  }
}

function recording(codec: Codec<unknown>, samples: Uint8Array[]): Codec<unknown> {
  return {
    decode: (from) => codec.decode(from),
    encode(message, to) {
      codec.encode(message, to);
      if (samples.length < SAMPLES_MAX) samples.push(encoded(codec, message));
    },
  };
}

/** Encodes the message into a new buffer. */
export function encoded(codec: Codec<unknown>, message: unknown): Uint8Array {
  const writer = new Writer();
  codec.encode(message, writer);
  return writer.bytesCopy();
}

/** Decodes a message. */
export function decoded(codec: Codec<unknown>, bytes: Uint8Array): unknown {
  return codec.decode(new Reader(bytes));
}
