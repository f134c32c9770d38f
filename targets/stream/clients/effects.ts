/** The client for the `effects` workload, which uses one of the jobs in `jobs/effects.ts`. */
import type { Env, Invocation, NodeId } from '../../../src/index.ts';
import type { Job } from '../api/job.ts';
import {
  ALL_ENDED_MS,
  effects,
  effectsIn,
  joinedEffects,
  sessionEffects,
  slidingEffects,
  TICK,
  windowedEffects,
} from '../jobs/effects.ts';
import type { Message } from '../messages.ts';
import { type StreamSettings, settingsOf } from '../settings.ts';
import { type Done, JobClient } from './job-client.ts';

const JOB_OF: Readonly<Record<StreamSettings['effects'], Job>> = {
  single: effects,
  windows: windowedEffects,
  sliding: slidingEffects,
  sessions: sessionEffects,
  join: joinedEffects,
};

export class EffectsClient extends JobClient {
  readonly #seen: unknown[] = [];

  constructor(env: Env<Message>, node: NodeId) {
    super(env, node, JOB_OF[settingsOf(env).effects]);
  }

  invoke({ f, value }: Invocation, done: Done): void {
    if (f === 'submit') this.#submit(value, 0, done);
    else if (f === 'effects') this.#read(() => done({ type: 'ok', value: [...this.#seen] }));
    else done({ type: 'fail', error: 'not-supported' });
  }

  /** Submits to each source in turn. */
  #submit(id: unknown, source: number, done: Done): void {
    const { eventStepMs } = settingsOf(this.env);
    const nowMs = this.env.now();
    const timeMs = eventStepMs === 0 ? nowMs : Math.floor(nowMs / eventStepMs) * eventStepMs;
    this.put([id, timeMs], source, (isVisible) => {
      if (!isVisible) done({ type: 'info', error: 'unknown' });
      else if (source + 1 < this.job.sources.length) this.#submit(id, source + 1, done);
      else done({ type: 'ok' });
    });
  }

  /** Acknowledged events may be in open windows, so advance event time past their ends first. */
  #read(done: () => void): void {
    this.#catchUp(() => {
      if (this.job === effects || this.job === joinedEffects) done();
      else
        this.putEverywhere([TICK, Math.max(0, this.latestWatermarkMs) + ALL_ENDED_MS], () =>
          this.#catchUp(done),
        );
    });
  }

  #catchUp(done: () => void): void {
    this.output((events) => {
      for (const { value } of events) this.#seen.push(...effectsIn(this.job, value));
      done();
    });
  }
}
