#!/usr/bin/env node
/** echo */
import { Node } from './node.mjs';

const node = new Node();
node.on('echo', ({ echo }) => ({ echo }));
