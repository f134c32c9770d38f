/** The `stream` target with one job, whose state is the latest value of each key, with a timer. */
import type { Target } from '../../../src/index.ts';
import type { Job } from '../../../targets/stream/api/job.ts';
import { counter } from '../../../targets/stream/jobs/counter.ts';
import type { Message } from '../../../targets/stream/messages.ts';
import { StreamNode } from '../../../targets/stream/node.ts';
import stream from '../../../targets/stream/system.ts';

/** The event time of every key's timer. */
export const TIMER_MS = 1;

export const latestValue: Job = {
  name: 'latest-value',
  sources: counter.sources,
  stages: [
    {
      onEvent({ value }, context) {
        context.state = value;
        context.at(TIMER_MS);
      },
    },
  ],
};

const target: Target<Message> = { ...stream, program: (env) => new StreamNode(env, {}, [latestValue]) };

export default target;
