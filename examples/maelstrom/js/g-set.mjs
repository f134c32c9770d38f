#!/usr/bin/env node
/** g-set: a state-based CRDT. Every node sends its whole set to the others, which take the union. */
import { Node } from './node.mjs';

const node = new Node();
const elements = new Set();

node.on('add', ({ element }) => void elements.add(element));
node.on('read', () => ({ value: [...elements] }));
node.on('replicate', (body) => {
  for (const element of body.elements) elements.add(element);
});

setInterval(() => {
  for (const peer of node.peers) node.send(peer, { type: 'replicate', elements: [...elements] });
}, 250);
