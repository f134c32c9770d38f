/** Shrinks one bug in a process of its own, and sends the result to the parent. */
import type { KnownBug } from './bugs.ts';
import { shrunkBug } from './shrunk-bug.ts';

process.send!(await shrunkBug(JSON.parse(process.argv[2]!) as KnownBug), () => process.disconnect());
