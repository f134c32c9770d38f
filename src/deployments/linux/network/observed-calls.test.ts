import { expect, it } from 'vitest';
import { calleesByNode, peerSockets } from './observed-calls.ts';

const PEERS = { api: ['10.0.0.1'], db: ['10.0.0.2'] };

function table(listening, ends) {
  const sockets = ends.map(([localPort, peer, port]) => ({
    remote: { address: PEERS[peer]?.[0] ?? '10.0.0.9', port },
    isAccepted: listening.includes(localPort),
  }));
  return peerSockets({ listeningPorts: new Set(listening), sockets }, PEERS);
}

it.each([
  ['only the caller has the socket', table([80], [[40_000, 'db', 5432]]), table([5432], []), ['db']],
  ['only the callee has it', table([80], []), table([5432], [[5432, 'api', 40_000]]), ['db']],
  ['the callee is down', table([80], []), table([], [[5432, 'api', 40_000]]), []],
  ['only a client has called', table([80], [[80, 'client', 40_000]]), table([5432], []), []],
])('finds the callees if %s', (_, api, db, callees) => {
  const tables = new Map(Object.entries({ api, db }));
  expect(Object.fromEntries(calleesByNode(tables))).toEqual({ api: callees, db: [] });
});
