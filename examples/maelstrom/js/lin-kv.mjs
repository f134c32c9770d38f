#!/usr/bin/env node
/** lin-kv: a proxy for the linearizable service. */
import { Node } from './node.mjs';

const node = new Node();
for (const type of ['read', 'write', 'cas']) node.on(type, (request) => node.rpc('lin-kv', request));
