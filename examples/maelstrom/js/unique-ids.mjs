#!/usr/bin/env node
/** unique-ids: random UUIDs need no coordination, and survive restarts. */
import { randomUUID } from 'node:crypto';
import { Node } from './node.mjs';

const node = new Node();
node.on('generate', () => ({ id: randomUUID() }));
