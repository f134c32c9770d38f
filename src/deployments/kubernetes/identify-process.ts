/** `node identify-process.js`, in the node image: prints which faultline the image has. */
import { codeIdentity } from '../linux/compiled-files.ts';

console.log(JSON.stringify(codeIdentity()));
