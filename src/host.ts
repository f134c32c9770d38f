/**
 * Entry point of one real node: `node host.js SPEC`. Node's module loader would take half of the CPU time of
 * a start, and every boot and every restart after a fault waits for that.
 */
import { startNodeLoader } from '#startup';
import type * as Main from './host/main.ts';

const { runNode } = await startNodeLoader()<typeof Main>(new URL('./host/main.js', import.meta.url));
runNode();
