#!/usr/bin/env node
/** The entry point of the `faultline` command. */
import { existsSync } from 'node:fs';
import type * as Standalone from './cli/standalone.ts';

const argv = process.argv.slice(2);
const url = new URL('../bundle/standalone.js', import.meta.url);
const bundle =
  argv[0] === 'check' && existsSync(url) ? ((await import(url.href)) as typeof Standalone) : undefined;
const { main } =
  bundle !== undefined && (await bundle.isStandalone(argv)) ? bundle : await import('./cli/main.ts');
await main(argv);
