/** Loads a module of the compiled product synchronously, by its path from `dist/src`. */
import { createRequire } from 'node:module';

export const load = createRequire(new URL('../../dist/src/', import.meta.url));
