/** A node serves a session from its local state without checking the session token. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { RequestHandler } from '../replica/request-handler.ts';

class IgnoresToken extends RequestHandler {
  protected override coversSession(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'token-ignored',
  summary: 'A node serves a session without having caught up to its token.',
  incident:
    'Azure Cosmos DB, https://github.com/Azure/azure-sdk-for-rust/issues/4625 (2026): the session token ' +
    "was not applied to reads, and one in four missed the client's own write.",
  caughtBy: 'monotonic',
  seeds: 50,
  soak: { workload: 'monotonic', nemesis: 'partition,kill' },
  program: (env) => new CrdtNode(env, { RequestHandler: IgnoresToken }),
};

export default bug;
