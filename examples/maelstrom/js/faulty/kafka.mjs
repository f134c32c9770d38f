#!/usr/bin/env node
/** Faulty with more than one node: each has logs of its own, so offsets conflict. */
import { Node } from '../node.mjs';

const node = new Node();
const logs = {};
const committed = {};

node.on('send', ({ key, msg }) => {
  logs[key] ??= [];
  return { offset: logs[key].push(msg) - 1 };
});
node.on('poll', ({ offsets }) => {
  const poll = ([key, from]) => [key, (logs[key] ?? []).slice(from).map((msg, i) => [from + i, msg])];
  return { msgs: Object.fromEntries(Object.entries(offsets).map(poll)) };
});
node.on('commit_offsets', ({ offsets }) => void Object.assign(committed, offsets));
node.on('list_committed_offsets', () => ({ offsets: committed }));
