#!/usr/bin/env node
/** g-counter and pn-counter: a CRDT with two growing sums per node, merged by their maximum. */
import { Node } from './node.mjs';

const node = new Node();
/** By `+n1` and `-n1`: what that node has added and subtracted. */
const sums = {};

node.on('add', ({ delta }) => {
  const name = (delta < 0 ? '-' : '+') + node.id;
  sums[name] = (sums[name] ?? 0) + Math.abs(delta);
});
node.on('read', () => ({
  value: Object.entries(sums).reduce((total, [name, sum]) => total + (name[0] === '-' ? -sum : sum), 0),
}));
node.on('replicate', (body) => {
  for (const [name, sum] of Object.entries(body.sums)) sums[name] = Math.max(sums[name] ?? 0, sum);
});

setInterval(() => {
  for (const peer of node.peers) node.send(peer, { type: 'replicate', sums });
}, 250);
