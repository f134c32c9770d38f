/** Samples revisions, and replays a second run on each revision whose variants pass. */
import type { Runner, Sample, Sampler } from './sampler.ts';

export class SecondOpinion {
  readonly #first: Sampler;
  /** It is never calibrated, so it replays only its known runs. */
  readonly #second: Sampler;
  /** A run that passes on the failing revision does not show this failure. */
  #isRelevant = false;

  constructor(first: Sampler, second: Sampler) {
    this.#first = first;
    this.#second = second;
  }

  async calibrate(run: Runner): Promise<Sample> {
    const sample = await this.#first.calibrate(run);
    this.#isRelevant = sample.verdict === 'bad' && (await this.#second.test(run)).verdict === 'bad';
    return sample;
  }

  async test(run: Runner): Promise<Sample> {
    const sample = await this.#first.test(run);
    if (sample.verdict !== 'good' || !this.#isRelevant) return sample;
    const second = await this.#second.test(run);
    return second.verdict === 'bad' ? second : sample;
  }
}
