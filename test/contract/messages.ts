/** Collects the encoded messages of a target's nodes and clients from a short simulated run. */
import type { Catalog as AnyCatalog, Found } from '../../src/catalog.ts';
import type { Codec, Target } from '../../src/index.ts';
import { scaled } from '../tiers.ts';
import { Catalog, Reader, resolveScenario, run, Writer } from './compiled.ts';

const SAMPLES_MAX = 5000;
const LOAD = scaled<object>({ timeLimitS: 2, recoveryS: 1, rate: 50 }, { timeLimitS: 10 });

/** The messages of a run with faults, which should include every kind. */
export async function recordMessages(target: string, catalog: AnyCatalog): Promise<Uint8Array[]> {
  const found = await catalog.find('target', target);
  const samples: Uint8Array[] = [];
  const protocol = recording(found.plugin.protocol, samples);
  const recorder = new OneTargetCatalog({ ...found, plugin: { ...found.plugin, protocol } });
  const input = { target, nemeses: ['all'], nemesisIntervalS: 1, seed: 3, ...LOAD };
  const scenario = await resolveScenario(input, recorder);
  await run({ scenario, catalog: recorder });
  return samples;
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
