#!/usr/bin/env node
/** The entry point of the `faultline` command. */
import { importWithNode, startLoader } from '#startup';
import type * as Main from './cli/main.ts';
import type * as Standalone from './cli/standalone.ts';

/** What tools/build/entries/standalone.mjs exports. */
type Bundle = Pick<typeof Standalone, 'isStandalone'> & typeof Main;

/** `debug` must show a target's modules as they are on disk, and `cache` must not refill what it clears. */
const NODE_LOADED_COMMANDS = ['debug', 'cache'];

const argv = process.argv.slice(2);
const [command = ''] = argv;
// Options may precede the command.
const candidates = command.startsWith('-') ? argv : [command];
const load = candidates.some((word) => NODE_LOADED_COMMANDS.includes(word))
  ? importWithNode
  : startLoader(command);
const bundle =
  command === 'check' ? await load<Bundle>(new URL('../bundle/standalone.js', import.meta.url)) : undefined;
const { main } =
  bundle !== undefined && (await bundle.isStandalone(argv))
    ? bundle
    : await load<typeof Main>(new URL('./cli/main.js', import.meta.url));
await main(argv);
