/**
 * `node relay-process.js`, in a container on a run's networks: the far end of the tunnel. It listens on no
 * port.
 */
import { Multiplexer } from './multiplexer.ts';

new Multiplexer(process.stdin, process.stdout).serve();
process.stdin.on('close', () => process.exit(0));
