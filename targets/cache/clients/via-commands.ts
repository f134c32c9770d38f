/** The `table` and `staleness` workloads through the command-line client, for `frontEnd=commands`. */
import type { ClientFactory } from '../../../src/index.ts';
import { commands } from '../commands.ts';
import type { Message } from '../messages.ts';

export const viaCommands: ClientFactory<Message> = (env, node) => {
  const client = commands(env, node);
  return {
    ...client,
    invoke({ f, key, value }, done) {
      const args = value === null ? [key] : [key, value];
      client.invoke({ f: f === 'read' ? 'get' : value === null ? 'delete' : 'put', value: args }, done);
    },
  };
};
