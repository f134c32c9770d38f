/**
 * Keeps `npm test` deterministic and short without timing anything. The guard refuses to start a process, to
 * look for a program on the host, to use the network, to sleep, and to simulate more than a fixed number of
 * events in one file.
 */

import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import path from 'node:path';
import { FaultlineError } from '../../src/core/errors.ts';
import { Trace } from '../../src/sim/trace.ts';
import { isHostProgram, isOwnFile } from './pretended-host.ts';

/** Trace entries in one file. */
export const EVENTS_MAX = 1_000_000;

/** The product runs these helpers in ordinary runs: esbuild loads TypeScript, and git names the commit. */
const ALLOWED_PROGRAMS: readonly string[] = ['esbuild', 'git'];

/** Packages with native code read `ldd` to find out which C library the system has. */
const ALLOWED_FILES: readonly string[] = [process.execPath, '/usr/bin/ldd'];

/** The functions of `node:fs` that show whether a file exists. */
const LOOK_UPS: readonly string[] = ['access', 'stat', 'lstat', 'open', 'readdir', 'readFile'];

const TO_INTEGRATION =
  'Move the test to NAME.integration.test.ts, or to NAME.realtime.test.ts if its result depends on real time.';

const SLEEPS = /^import \{[^}]*\bsetTimeout\b[^}]*\} from 'node:timers\/promises'|\bexpect\s*\.poll\(/m;

type Method = (this: unknown, ...args: never[]) => unknown;

class DefaultTierGuard {
  /** The product may catch what the guard throws, so each violation is also retained until it is reported. */
  readonly #violations = new Set<string>();
  #eventCount = 0;

  constructor() {
    const onSpawn = (file: string) => this.#onSpawn(file);
    const onListen = () => this.#refuse(`listens on a socket. ${TO_INTEGRATION}`);
    // Every asynchronous way to start a process ends in this method.
    before(childProcess.ChildProcess.prototype, 'spawn', ({ file }: { file: string }) => onSpawn(file));
    for (const name of ['spawnSync', 'execFileSync', 'execSync']) before(childProcess, name, onSpawn);
    const onFile = (file: unknown) => this.#onFile(file);
    for (const name of LOOK_UPS) {
      before(fs, name, onFile);
      before(fs, `${name}Sync`, onFile);
      before(fs.promises, name, onFile);
    }
    before(fs, 'existsSync', onFile);
    syncBuiltinESMExports();
    before(process, 'dlopen', (_module: object, file: string) => this.#onFile(file));
    before(net.Socket.prototype, 'connect', (options: unknown) => this.#onConnect(options));
    before(net.Server.prototype, 'listen', onListen);
    before(dgram.Socket.prototype, 'bind', onListen);
    this.#countEvents();
  }

  startFile(source: string): void {
    this.#eventCount = 0;
    if (SLEEPS.test(source))
      this.#violations.add(explained(`sleeps or polls in real time. Use fake timers. ${TO_INTEGRATION}`));
  }

  /** Returns the violations since the last call. */
  takeViolations(): string[] {
    const violations = [...this.#violations];
    this.#violations.clear();
    return violations;
  }

  #onSpawn(file: string): void {
    const program = path.basename(file, '.exe');
    if (ALLOWED_PROGRAMS.includes(program)) return;
    this.#refuse(`starts a process (${program}). Run commands with InProcessUser. ${TO_INTEGRATION}`);
  }

  #onFile(file: unknown): void {
    if (typeof file !== 'string' || ALLOWED_FILES.includes(file)) return;
    // Only a machine with a C compiler has built the tracer.
    if (!isHostProgram(file) && !file.endsWith('/tracer/tracer.node')) return;
    this.#refuse(`looks for a program on the host (${file}). Use pretendInstalled. ${TO_INTEGRATION}`);
  }

  /** `net.connect` passes its options in an array. No server can listen on a socket in a test's own files. */
  #onConnect(options: unknown): void {
    const { path: socket } = Object([options].flat()[0]);
    if (typeof socket !== 'string' || !isOwnFile(socket))
      this.#refuse(`opens a connection. ${TO_INTEGRATION}`);
  }

  /** Not with `before`: this is the simulator's hottest method, and an array of arguments would slow it. */
  #countEvents(): void {
    const { add } = Trace.prototype;
    const onEvent = () => {
      if (++this.#eventCount <= EVENTS_MAX) return;
      const advice = 'Shorten or share its runs, or move the long ones to NAME.integration.test.ts.';
      this.#refuse(`simulates more than ${EVENTS_MAX} events. ${advice}`);
    };
    Trace.prototype.add = function (timeNs, kind, process, digest) {
      onEvent();
      add.call(this, timeNs, kind, process, digest);
    };
  }

  /** The simulator takes any error but a `FaultlineError` for a crash of the simulated program. */
  #refuse(what: string): never {
    this.#violations.add(explained(what));
    throw new FaultlineError('wrong-tier', explained(what));
  }
}

function explained(what: string): string {
  return `This file belongs to "npm test", but ${what} See docs/reference/tests.md.`;
}

/** Calls `check` with the arguments of each call of a method. */
function before(holder: object, name: string, check: Method): void {
  const methods = holder as Record<string, Method>;
  const original = methods[name]!;
  methods[name] = function (...args) {
    check(...args);
    return original.apply(this, args);
  };
}

/** Files share a process and its modules, so the guard is installed once. */
export const guard = new DefaultTierGuard();
