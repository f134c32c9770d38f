/** A message gets its ring epoch when it is sent, instead of when its items were created. */
import { type Bug, type Env, scopedEnv } from '../../../src/index.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

function restampingReplica(env: Env<Message>): Replica {
  const wrap = (message: Message): Message =>
    message.kind === 'eventual' ? { ...message, epoch: replica.ringState.epoch } : message;
  const replica: Replica = new Replica(scopedEnv(env, { files: '', wrap }));
  return replica;
}

const bug: Bug<Message> = {
  name: 'epoch-when-sent',
  summary:
    'A heartbeat that waited for an fsync is sent under a newer ring epoch, so a new owner claims ' +
    'writes that it lacks.',
  incident:
    'hbbft, https://github.com/poanetwork/hbbft/pull/394 (2019): messages that were queued for one epoch ' +
    'were still handled after the next one had started.',
  caughtBy: 'invariants',
  seeds: 150,
  soak: { workload: 'staleness', nemesis: 'disk-slow,membership,pause', trigger: 'any', set: 'shards=1' },
  program: (env) => new KvNode(env, restampingReplica),
};

export default bug;
