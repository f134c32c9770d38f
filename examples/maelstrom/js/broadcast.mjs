#!/usr/bin/env node
/** broadcast: sends new messages to its neighbours in batches, and retries until they are acknowledged. */
import { Node } from './node.mjs';

const BATCH_MS = 100;

const node = new Node();
const messages = new Set();
/** By neighbour: the messages to send with the next batch. */
const unsent = new Map();

function learn(message, from) {
  if (messages.has(message)) return;
  messages.add(message);
  for (const [neighbour, batch] of unsent) if (neighbour !== from) batch.push(message);
}

node.on('topology', ({ topology }) => {
  for (const neighbour of topology[node.id]) unsent.set(neighbour, [...messages]);
});
node.on('broadcast', ({ message }) => learn(message));
node.on('read', () => ({ messages: [...messages] }));
node.on('gossip', (body, from) => {
  for (const message of body.messages) learn(message, from);
});

setInterval(() => {
  for (const [neighbour, batch] of unsent) {
    if (batch.length === 0) continue;
    const sent = batch.splice(0);
    node.rpc(neighbour, { type: 'gossip', messages: sent }).catch(() => batch.push(...sent));
  }
}, BATCH_MS);
