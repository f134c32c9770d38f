/**
 * The part of `node:child_process` that wrappers such as dotenv-cli use: `spawn` of a command that leads to a
 * Node program, with the parent's standard streams.
 */
import type { SpawnOptions } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import path from 'node:path';
import type { ProgramExit } from '../../program-runtime.ts';
import type { ProgramHost } from '../program-host.ts';
import { unsupportedModule } from './unsupported.ts';

function childProcess(host: ProgramHost): object {
  function spawn(file: string, ...rest: unknown[]): EventEmitter {
    const args = Array.isArray(rest[0]) ? rest[0].map(String) : [];
    const options: SpawnOptions = rest.find((each) => Object(each) === each && !Array.isArray(each)) ?? {};
    const own = host.builtin<NodeJS.Process>('process');
    const { stdio, shell, env = own.env, cwd = '.' } = options;
    const streams = Array.isArray(stdio) ? stdio : [stdio, stdio, stdio];
    const inherited: unknown[] = [own.stdin, own.stdout, own.stderr];
    if (streams.length !== 3 || !streams.every((each, fd) => ['inherit', fd, inherited[fd]].includes(each!)))
      host.unsupported('child_process.spawn without stdio: "inherit"');
    for (const name of ['detached', 'timeout', 'signal', 'uid', 'gid'] as const)
      if (options[name]) host.unsupported(`the option ${name} of child_process.spawn`);

    const words = shell ? [shell === true ? 'sh' : shell, '-c', [file, ...args].join(' ')] : [file, ...args];
    const handle = host.handle();
    const onExit = ({ code, signal }: ProgramExit): void =>
      host.enter(() => {
        handle.close();
        Object.assign(child, { exitCode: code, signalCode: signal });
        child.emit('exit', code, signal);
        child.emit('close', code, signal);
      });
    const run = host.spawn(words, {
      environment: { ...env },
      cwd: path.resolve(host.cwd(), `${cwd}`),
      onExit,
    });
    const child = Object.assign(new EventEmitter(), {
      ...{ pid: run?.pid, spawnfile: words[0], spawnargs: words },
      ...{ stdin: null, stdout: null, stderr: null, stdio: [null, null, null] },
      ...{ exitCode: null, signalCode: null, killed: false, connected: false },
      ref: () => handle.ref(),
      unref: () => handle.unref(),
      kill(given: string | number = 'SIGTERM'): boolean {
        const signal = Object.entries(constants.signals).find((entry) => entry.includes(given))?.[0] ?? 0;
        const isSent = run !== undefined && host.signal(run.pid, signal);
        Object.assign(child, isSent && { killed: true });
        return isSent;
      },
    });
    process.nextTick(() => child.emit('spawn'));
    return child;
  }
  return { ...unsupportedModule(host, 'child_process'), spawn };
}

export const CHILD_PROCESS_MODULES = { child_process: childProcess } as const;
