#!/usr/bin/env node
/** Faulty under `--nemesis partition` or `--loss`: forwards each message once, and never retries. */
import { Node } from '../node.mjs';

const node = new Node();
const messages = new Set();
let neighbours = [];

node.on('topology', ({ topology }) => {
  neighbours = topology[node.id];
});
node.on('broadcast', ({ message }, from) => {
  if (messages.has(message)) return;
  messages.add(message);
  for (const neighbour of neighbours)
    if (neighbour !== from) node.send(neighbour, { type: 'broadcast', message });
});
node.on('read', () => ({ messages: [...messages] }));
