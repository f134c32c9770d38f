/** The parts of a transfer do not identify their snapshot. */
import { type Bug, scopedEnv } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';

function withoutSnapshotIds(message: Message): Message {
  if (message.kind !== 'peer') return message;
  const items = message.items.map((item) => (item.kind === 'part' ? { ...item, snapshot: 0 } : item));
  return { ...message, items };
}

const bug: Bug<Message> = {
  name: 'mixed-snapshots',
  summary: 'A transfer continues from a new snapshot after its sender restarts, and the mix loses updates.',
  incident:
    'SMG, https://github.com/smg-project/smg/pull/837 (2026): after a peer reconnected, the chunks of its ' +
    'interrupted snapshot were mixed with those of the next one.',
  caughtBy: 'crdt',
  seeds: 100,
  soak: {
    workload: 'crdt',
    set: 'backlogBytes=0,partBytes=150',
    nemesis: 'kill,pause,partition',
    'nemesis-interval': 0.5,
  },
  program: (env) => new CrdtNode(scopedEnv(env, { files: '', wrap: withoutSnapshotIds })),
};

export default bug;
