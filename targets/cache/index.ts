/** The `cache` target: a distributed cache in front of a backing store. See README.md. */

import type { Target } from '../../src/index.ts';
import { HotReadsClient } from './clients/hot-reads.ts';
import { RegisterClient } from './clients/register.ts';
import { commands } from './commands.ts';
import { invariants } from './invariants/index.ts';
import { type Message, protocol } from './messages.ts';
import { programOf } from './node.ts';
import { SETTINGS } from './settings.ts';

const cache: Target<Message> = {
  name: 'cache',
  summary:
    'A distributed, lease-based cache in front of a backing store, with linearizable or bounded-staleness ' +
    'reads.',
  protocol,
  nodeCount: 5,
  program: (env) => programOf(env),
  invariants,
  settings: SETTINGS,
  operator: commands,
  clients: {
    register: (env) => new RegisterClient(env),
    table: (env) => new RegisterClient(env),
    'hot-reads': (env) => new HotReadsClient(env),
    staleness: (env) => new RegisterClient(env),
  },
};

export default cache;
