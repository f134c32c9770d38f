/** ES modules, CommonJS and how they import each other. */
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { awaited, collected } from './modules/awaiting.mjs';
import common, { named } from './modules/common.cjs';
import * as counter from './modules/counter.mjs';
import flagged from './modules/flagged.cjs';

const require = createRequire(import.meta.url);
const __dirname = path.dirname(fileURLToPath(import.meta.url));
console.log(awaited, collected, named, common.isMain, common.file, flagged.default);
console.log(__dirname === import.meta.dirname, process.argv[1] === import.meta.filename);
counter.increment();
console.log(counter.count, Object.keys(counter).sort(), (await import('./modules/counter.mjs')).count);
console.log(require('./modules/common.cjs') === common, require(`./modules/${'data'}.json`));
console.log(path.relative(__dirname, require.resolve('./modules/common.cjs')), (await common.load()).count);
console.log(
  path.basename(import.meta.resolve('./modules/counter.mjs')),
  path.resolve('x') === `${process.cwd()}/x`,
);
await import('./modules/missing.mjs').catch((error) => console.log(error.code));
try {
  require('a-package-that-is-not-installed');
} catch (error) {
  console.log(error.code);
}
console.log(new Error().stack.split('\n')[1].replace(/^.*\/|:\d+\)?$/g, ''), common.stack());

globalThis.shared = 'own global';
const original = setTimeout;
globalThis.setTimeout = () => 'replaced';
console.log(shared, setTimeout(), global === globalThis, globalThis.Map === Map, typeof original);
console.log(typeof globalThis.implicit);
await new Promise(() => {});
