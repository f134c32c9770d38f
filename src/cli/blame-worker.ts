/** A process in which the functions of targets are watched, and can be patched. */
import { register } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BlameOrder } from './blame-lab.ts';
import { ChangedRuns } from './spans/changed-runs.ts';
import { carryOut } from './worker.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
register(new URL(`./spans/hooks${EXTENSION}`, import.meta.url));
const runs = new ChangedRuns();

carryOut((order: BlameOrder) => runs.answer(order));
