#!/usr/bin/env node
/** The entry point of the `faultline` command. */
import { existsSync } from 'node:fs';
import type * as Main from './cli/main.ts';
import type * as Standalone from './cli/standalone.ts';

/** What tools/build/entries/standalone.mjs exports. */
type Bundle = Pick<typeof Standalone, 'isStandalone'> & typeof Main;

const argv = process.argv.slice(2);
const url = new URL('../bundle/standalone.js', import.meta.url);
const bundle = argv[0] === 'check' && existsSync(url) ? ((await import(url.href)) as Bundle) : undefined;
const { main } =
  bundle !== undefined && (await bundle.isStandalone(argv)) ? bundle : await import('./cli/main.ts');
await main(argv);
