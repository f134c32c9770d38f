/**
 * Counters and a grow-only set for the `crdt` workload. A replica applies each update at once and broadcasts
 * it. The replicas converge if and only if the broadcast delivers every update exactly once.
 */
import { serveOperations } from './operation-server.mjs';

const replica = process.env.ID;
const values = new Map();

function valueAt(key) {
  return values.get(key) ?? (key.startsWith('g-set') ? [] : 0);
}

export function apply({ f, key, value }) {
  const old = valueAt(key);
  if (f === 'add') values.set(key, old.includes(value) ? old : [...old, value]);
  else values.set(key, f === 'increment' ? old + value : old - value);
}

/** `broadcast` gets the update with a unique `id` and the name of this replica as `origin`. */
export function serveReplica(broadcast) {
  let updates = 0;
  serveOperations((operation) => {
    if (operation.f === 'read') return { type: 'ok', value: { value: valueAt(operation.key), replica } };
    apply(operation);
    broadcast({ ...operation, origin: replica, id: `${replica}/${++updates}` });
    return { type: 'ok', value: { replica } };
  });
}
