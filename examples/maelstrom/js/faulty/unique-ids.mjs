#!/usr/bin/env node
/** Faulty: every node counts from zero. */
import { Node } from '../node.mjs';

const node = new Node();
let next = 0;
node.on('generate', () => ({ id: next++ }));
