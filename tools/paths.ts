/** The project's directories, for the tools, which run compiled, and for the tests of their sources. */
import path from 'node:path';
import { ROOT } from '../src/deployments/linux/package-root.ts';

export const PROJECT: string = path.resolve(ROOT);
export const DIST: string = path.join(PROJECT, 'dist');
