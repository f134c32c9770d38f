/**
 * Conformance checks of the HTTP API. A workload's client runs them in the background, and throws if a reply
 * is wrong: one scenario with each declaration, under faults, and all of them in the final phase.
 */
import type { ClientFactory } from '../../../../src/index.ts';
import type { Message } from '../../messages.ts';
import { deletedDefinition, discovery, schemas, subresources } from './custom-resources.ts';
import { manifest, request, type Script } from './http.ts';
import {
  evictions,
  garbageCollection,
  gracePeriods,
  jsonPatches,
  malformedRequests,
  selectors,
  updates,
} from './objects.ts';
import { Session } from './session.ts';
import { sideDatabase } from './side-database.ts';
import { VaultSession } from './vault.ts';
import { freshWatch, resumedWatch } from './watches.ts';

const SCENARIOS: readonly ((namespace: string) => Script)[] = [
  ...[updates, malformedRequests, jsonPatches, selectors, garbageCollection, evictions, gracePeriods],
  ...[resumedWatch, freshWatch, discovery, schemas, subresources, deletedDefinition],
];
const ID_RANGE = 0x1_0000_0000_0000;

/** Only the first client to ask runs `start`. */
function* once(name: string, start: () => void): Script {
  const { status } = yield request('POST /api/v1/configmaps', manifest('ConfigMap', name));
  if (status === 201) start();
}

/** Adds the background activity that the setting `background` selects to a client. */
export function withBackground(factory: ClientFactory<Message>): ClientFactory<Message> {
  return (env, node) => {
    const client = factory(env, node);
    const { background = 'none' } = env.settings;
    if (background === 'none') return client;
    let sessions: Session[] = [];
    let vault: VaultSession | undefined;
    const newId = () => `test${env.random.int(ID_RANGE).toString(36)}`;
    const start = (script: Script) => {
      sessions = [...sessions.filter(({ isOver }) => !isOver), new Session(env, node, script)];
    };
    const run = (scenario: (namespace: string) => Script) => start(scenario(newId()));
    return {
      invoke(op, done) {
        if (background === 'database') {
          if (op.f === 'declare' || op.f === 'rebuild') start(sideDatabase(env.random));
        } else if (op.f === 'declare') run(env.random.pick(SCENARIOS));
        else if (op.f === 'back-up') start(once('conformance', () => SCENARIOS.forEach(run)));
        if (op.f === 'declare') vault ??= new VaultSession(env, node, newId());
        client.invoke(op, done);
      },
      onMessage(from, message) {
        client.onMessage(from, message);
        vault?.onMessage(from, message);
        if (message.kind === 'api') for (const session of sessions) session.onMessage(from, message);
      },
      close() {
        client.close();
        vault?.close();
        for (const session of sessions) session.close();
      },
    };
  };
}
