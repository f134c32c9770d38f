/** The loader of the command, its workers and real nodes. Node has to load it, and one file is fastest. */
export { importWithNode, startLoader, startNodeLoader } from '../../../dist/src/startup.js';
