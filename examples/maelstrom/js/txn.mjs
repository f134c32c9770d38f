#!/usr/bin/env node
/** txn-list-append and txn-rw-register: the database is one value, replaced with compare-and-set. */
import { execute } from './execute.mjs';
import { Node, RpcError, TXN_CONFLICT } from './node.mjs';

const node = new Node();

node.on('txn', async ({ txn }) => {
  const before = await node.read('lin-kv', 'database', {});
  const { after, completed } = execute(before, txn);
  if (await node.cas('lin-kv', 'database', before, after)) return { txn: completed };
  throw new RpcError(TXN_CONFLICT, 'another transaction committed first');
});
