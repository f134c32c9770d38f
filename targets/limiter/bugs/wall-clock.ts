/** Budgets refill by the wall clock. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

const bug: Bug<Message> = {
  name: 'wall-clock',
  summary: 'Buckets refill by the wall clock, so a forward jump fills them all at once.',
  incident:
    'MediaWiki MCP server, https://github.com/ProfessionalWiki/MediaWiki-MCP-Server/issues/557 (2026): a ' +
    'clock step either refilled a bucket early or locked its caller out.',
  caughtBy: 'rate-bound',
  seeds: 100,
  soak: { nemesis: 'clock' },
  program: (env) => new LimiterNode(env, { timeMs: () => env.now() }),
};

export default bug;
