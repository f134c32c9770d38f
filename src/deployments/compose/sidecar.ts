/** The agent in a sidecar: injects network faults into its namespace and follows the assertion files. */
import { serveAgent } from '../linux/agent/agent-process.ts';
import { Sidecar } from '../project/sidecar/handlers.ts';

const sidecar = new Sidecar();
const heal = (): Promise<void> => sidecar.heal();

serveAgent({ handlers: sidecar.handlers, heal, close: heal });
