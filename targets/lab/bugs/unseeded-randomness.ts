/** The randomness of an experiment depends on how many experiments the node has already run. */
import type { Experiment } from '../../../checkers/testimony/index.ts';
import type { Bug } from '../../../src/index.ts';
import { Harness } from '../harness.ts';
import type { Message } from '../messages.ts';
import { LabNode } from '../node.ts';

class NondeterministicSeed extends LabNode {
  #runs = 0;

  protected override harness({ seed, lies }: Experiment): Harness {
    return new Harness({ seed: seed + this.#runs++, lies });
  }
}

const bug: Bug<Message> = {
  name: 'unseeded-randomness',
  formerName: 'careless-draw',
  summary: 'Randomness depends on more than the seed, so an experiment is not reproducible.',
  incident:
    'apple/foundationdb, https://github.com/apple/foundationdb/pull/11766 (2024): the simulation drew random numbers before the seed was set.',
  caughtBy: 'testimony',
  seeds: 5,
  program: (env) => new NondeterministicSeed(env),
};

export default bug;
