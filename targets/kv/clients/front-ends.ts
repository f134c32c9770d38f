/**
 * The `staleness` workload through the other front ends, for the `frontEnd` setting. Their quorum reads meet
 * any bound, and their writes replace what a majority has returned.
 */
import { assert, type ClientFactory, type ClientProgram } from '../../../src/index.ts';
import { commands } from '../commands.ts';
import { MAJORITY } from '../eventual/quorum.ts';
import type { Message } from '../messages.ts';
import { StalenessClient } from './staleness.ts';
import { WeakClient } from './weak.ts';

type Client = ClientProgram<Message>;

function adapted(client: Client, invoke: Client['invoke']): Client {
  return { invoke, onMessage: client.onMessage.bind(client), close: client.close.bind(client) };
}

function viaCommands(client: Client): Client {
  return adapted(client, ({ f, key, value }, done) => {
    if (f === 'write') return client.invoke({ f: 'put', value: [key, value] }, done);
    client.invoke({ f: 'get', value: [key] }, (read) =>
      done(read.type === 'ok' ? { ...read, value: (read.value as unknown[]).at(-1) ?? null } : read),
    );
  });
}

/** A write is a compare-and-set, and overwrites the key if that loses a race. */
function viaRegisters(client: Client): Client {
  return adapted(client, (op, done) => {
    if (op.f === 'read') return client.invoke(op, done);
    const read = (then: (value: unknown) => void) =>
      client.invoke({ ...op, f: 'read' }, (result) =>
        result.type === 'ok' ? then(result.value) : done(result),
      );
    read((expected) =>
      client.invoke({ ...op, f: 'cas', value: [expected, op.value] }, (swap) => {
        if (swap.error !== 'precondition-failed') return done(swap);
        read((current) => {
          assert(current !== expected, 'a compare-and-set fails only if the value has changed');
          client.invoke(op, done);
        });
      }),
    );
  });
}

export const stalenessClient: ClientFactory<Message> = (env, node) => {
  switch (env.settings.frontEnd) {
    case 'commands':
      return viaCommands(commands(env, node));
    case 'registers':
      return viaRegisters(new WeakClient(env, node, MAJORITY));
    default:
      return new StalenessClient(env, node);
  }
};
