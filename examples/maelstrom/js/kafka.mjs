#!/usr/bin/env node
/** kafka: each log is one list in the linearizable service, extended with compare-and-set. */
import { Node } from './node.mjs';

const POLL_MAX = 50;

const node = new Node();

/** Retries until no other update comes between the read and the write. Returns the old value. */
async function update(key, initial, change) {
  for (;;) {
    const value = await node.read('lin-kv', key, initial);
    if (await node.cas('lin-kv', key, value, change(value))) return value;
  }
}

node.on('send', async ({ key, msg }) => ({
  offset: (await update(['log', key], [], (log) => [...log, msg])).length,
}));
node.on('poll', async ({ offsets }) => {
  const poll = async ([key, from]) => {
    const log = await node.read('lin-kv', ['log', key], []);
    return [key, log.slice(from, from + POLL_MAX).map((msg, i) => [from + i, msg])];
  };
  return { msgs: Object.fromEntries(await Promise.all(Object.entries(offsets).map(poll))) };
});
node.on('commit_offsets', async ({ offsets }) => {
  const commit = ([key, offset]) => update(['committed', key], 0, (old) => Math.max(old, offset));
  await Promise.all(Object.entries(offsets).map(commit));
});
node.on('list_committed_offsets', async ({ keys }) => {
  const committed = async (key) => [key, await node.read('lin-kv', ['committed', key], undefined)];
  return { offsets: Object.fromEntries(await Promise.all(keys.map(committed))) };
});
