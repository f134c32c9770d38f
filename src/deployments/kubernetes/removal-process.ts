/**
 * `node removal-process.js RUN CONTEXT` removes a run's namespace. The watchdog starts it when the control
 * process dies, and so does `heal`. Exits with 0 if it has removed the namespace.
 */
import { KubeApi } from './api.ts';
import { removeNamespace } from './removal.ts';

const [run, context] = process.argv.slice(2);
process.exitCode = (await removeNamespace(await KubeApi.of(context!), run!)) ? 0 : 1;
