#!/usr/bin/env node
/** Faulty: a proxy for the sequentially consistent service, whose reads may be stale. */
import { Node } from '../node.mjs';

const node = new Node();
for (const type of ['read', 'write', 'cas']) node.on(type, (request) => node.rpc('seq-kv', request));
