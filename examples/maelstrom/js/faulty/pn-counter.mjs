#!/usr/bin/env node
/** Faulty: merges each node's sum by its maximum, which is right only for a counter that never decreases. */
import { Node } from '../node.mjs';

const node = new Node();
const sums = {};

node.on('add', ({ delta }) => {
  sums[node.id] = (sums[node.id] ?? 0) + delta;
});
node.on('read', () => ({ value: Object.values(sums).reduce((total, sum) => total + sum, 0) }));
node.on('replicate', (body) => {
  for (const [id, sum] of Object.entries(body.sums)) sums[id] = Math.max(sums[id] ?? 0, sum);
});

setInterval(() => {
  for (const peer of node.peers) node.send(peer, { type: 'replicate', sums });
}, 250);
