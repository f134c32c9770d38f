/** CommonJS, with a variable that shadows a global and one that is never declared. */
const process = require('node:process');

implicit = process.pid;
exports.named = 'named';
exports.isMain = require.main === module;
exports.file = __filename.slice(__dirname.length);
exports.load = () => import('./counter.mjs');
exports.stack = () => new Error().stack.split('\n')[1].replace(/^.*\/|\)$/g, '');
