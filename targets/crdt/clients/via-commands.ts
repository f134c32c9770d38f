/** The `crdt` workload through the command-line client, for `requests=commands`. */

import { crdtTypeOf } from '../../../checkers/crdt/types.ts';
import type { ClientFactory } from '../../../src/index.ts';
import { commands } from '../commands.ts';
import type { Message } from '../messages.ts';
import { numbersIn } from './crdt.ts';

export const viaCommands: ClientFactory<Message> = (env, node) => {
  const client = commands(env, node);
  let replica = node;
  return {
    invoke({ f, key, value }, done) {
      const isRead = f === 'read';
      client.invoke({ f, value: [crdtTypeOf(key), key, ...(isRead ? [] : [value])] }, (result) => {
        if (result.type !== 'ok') return done(result);
        done({ type: 'ok', value: isRead ? { value: numbersIn(result.value), replica } : { replica } });
      });
    },
    onMessage(from, message) {
      replica = from;
      client.onMessage(from, message);
    },
    close: () => client.close(),
  };
};
