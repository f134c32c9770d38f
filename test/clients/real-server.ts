/** A real server as a process of the test, on a free port of loopback. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import type { ServerCommand } from '../../src/target/server-target.ts';
import { scratchDirectory } from '../setup/scratch.ts';

const NOBODY = 65_534;

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

export class RealServer {
  readonly #command: ServerCommand;
  readonly #options;
  #process: ChildProcess | undefined;
  #exited: Promise<unknown> | undefined;

  constructor(command: ServerCommand) {
    const cwd = scratchDirectory('faultline-server-');
    chmodSync(cwd, 0o777);
    const user = command.refusesRoot && process.getuid!() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
    this.#command = command;
    this.#options = { cwd, env: { PATH: process.env.PATH, HOME: cwd, ...command.environment }, ...user };
    for (const [name, text] of Object.entries(command.files ?? {})) {
      mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
      writeFileSync(path.join(cwd, name), text);
    }
    for (const [program, ...args] of command.prepare ?? []) {
      const { status, stderr } = spawnSync(program!, args, this.#options);
      if (status !== 0) throw new Error(`${program} has failed: ${stderr}`);
    }
  }

  async start(): Promise<void> {
    await this.#exited;
    const [program, ...args] = this.#command.run;
    this.#process = spawn(program!, args, { ...this.#options, detached: true, stdio: 'ignore' });
    this.#exited = once(this.#process, 'exit');
  }

  /** Kills its process group, and its children that have left the group, as those of PostgreSQL do. */
  kill(): Promise<unknown> | undefined {
    const pid = this.#process?.pid;
    if (pid === undefined) return this.#exited;
    this.#process = undefined;
    const children = spawnSync('pgrep', ['-P', String(pid)], { encoding: 'utf8' }).stdout.match(/\d+/g) ?? [];
    for (const each of [-pid, ...children.map(Number)])
      try {
        process.kill(each, 'SIGKILL');
      } catch {
        // It has ended with its group.
      }
    return this.#exited;
  }
}
