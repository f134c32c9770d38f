/** The `lab` target: faultline itself as the system under test. See README.md. */
import type { Target } from '../../src/index.ts';
import { LabClient } from './client.ts';
import { commands } from './commands.ts';
import { invariants } from './invariants.ts';
import { type Message, protocol } from './messages.ts';
import { LabNode } from './node.ts';

const lab: Target<Message> = {
  name: 'lab',
  summary: 'The harness itself: each node runs small experiments and returns their histories and verdicts.',
  protocol,
  nodeCount: 3,
  program: (env) => new LabNode(env),
  invariants,
  operator: commands,
  clients: { experiments: (env, node) => new LabClient(env, node) },
};

export default lab;
