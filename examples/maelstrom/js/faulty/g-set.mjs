#!/usr/bin/env node
/** Faulty: adopts the larger of two sets instead of their union. */
import { Node } from '../node.mjs';

const node = new Node();
let elements = [];

node.on('add', ({ element }) => void elements.push(element));
node.on('read', () => ({ value: elements }));
node.on('replicate', (body) => {
  if (body.elements.length > elements.length) elements = body.elements;
});

setInterval(() => {
  for (const peer of node.peers) node.send(peer, { type: 'replicate', elements });
}, 250);
