#!/usr/bin/env node
/** echo: replies with the payload of the request. */
import { Node } from './node.mjs';

const node = new Node();
node.on('echo', ({ echo }) => ({ echo }));
