/** The loader of the command and its workers. Node has to load it, and one file takes the least time. */
export { importWithNode, startLoader } from '../../../dist/src/startup.js';
