#!/usr/bin/env node
/** Faulty: truncates the payload. */
import { Node } from '../node.mjs';

const node = new Node();
node.on('echo', ({ echo }) => ({ echo: echo.slice(0, 13) }));
