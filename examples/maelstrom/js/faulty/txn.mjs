#!/usr/bin/env node
/** Faulty with `--latency`: writes the database back without compare-and-set, which loses updates. */
import { execute } from '../execute.mjs';
import { Node } from '../node.mjs';

const node = new Node();

node.on('txn', async ({ txn }) => {
  const { after, completed } = execute(await node.read('lin-kv', 'database', {}), txn);
  await node.rpc('lin-kv', { type: 'write', key: 'database', value: after });
  return { txn: completed };
});
