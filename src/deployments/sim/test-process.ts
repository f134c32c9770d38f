/** Runs the existing tests of a target file on the clients' machine, natively, because test runners fork. */
import { searchPath } from '../../runtimes/native/search-path.ts';
import type { NodeProgram } from '../../runtimes/node/program.ts';
import type { Launcher } from '../../runtimes/program-runtime.ts';
import type { Execute } from '../server/existing-tests.ts';
import { type CommandHost, Executions } from './compose/execution.ts';
import { ENVIRONMENT } from './server.ts';

export function simTestExecutor(cwd: string, control: NodeProgram, launcher: Launcher): Execute {
  const executions = new Executions(control);
  const projects = [cwd];
  const host: CommandHost = {
    machine: control.process.machine,
    exec(process, argv, io) {
      const environment = { ...ENVIRONMENT, PATH: searchPath(argv, { projects }, ENVIRONMENT.PATH) };
      return launcher.run(process, argv, { ...io, cwd, projects, environment, runtime: 'native' });
    },
  };
  return (argv, stop, onLine) => executions.run(host, { argv, stop, onLine });
}
