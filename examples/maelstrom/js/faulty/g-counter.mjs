#!/usr/bin/env node
/** Faulty: reads and then writes, without compare-and-set, so it overwrites other adds. */
import { Node } from '../node.mjs';

const node = new Node();

node.on('add', async ({ delta }) => {
  const value = await node.read('seq-kv', 'counter', 0);
  await node.rpc('seq-kv', { type: 'write', key: 'counter', value: value + delta });
});
node.on('read', async () => ({ value: await node.read('seq-kv', 'counter', 0) }));
