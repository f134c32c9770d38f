/** Compiles C programs, and runs them on real Linux and as guests of a simulated world. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { NativeRuntime } from '../../../src/runtimes/native/runtime.ts';
import { whyNoAddon } from '../../../src/runtimes/native/tracer/addon.ts';
import { REAL_DISK } from '../../../src/runtimes/real-disk.ts';
import { dataDirectory } from '../../../src/sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../../src/sim/kernel/kernel.ts';
import { SimWorld } from '../../../src/sim/world.ts';

const ENVIRONMENT = { PATH: '/usr/bin:/bin' };
const VIRTUAL_NS_MAX = 600e9;
const REAL_MS_MAX = 60_000;
const obstacle = whyNoAddon() ?? (spawnSync('cc', ['--version']).status === 0 ? undefined : 'it needs cc');

export const CAN_RUN_GUESTS = obstacle === undefined;

/** For `describe.runIf(CAN_RUN_GUESTS)`. */
export function withGuests(name) {
  return CAN_RUN_GUESTS ? name : `${name}: NOT TESTED, ${obstacle}`;
}

/** A real directory, which is created when it is first needed. */
export class Scratch {
  #directory;

  get directory() {
    this.#directory ??= mkdtempSync(path.join(tmpdir(), 'faultline-native-'));
    return this.#directory;
  }

  /** Returns the path of the program. It may include the headers in the directory `headers`. */
  compile(name, source, headers = '.', flags = []) {
    const program = path.join(this.directory, name);
    const options = ['-D_GNU_SOURCE', '-w', '-pthread', '-I', headers, '-o', program, ...flags];
    execFileSync('cc', [...options, '-x', 'c', '-', '-lrt', '-ldl'], { input: source, stdio: 'pipe' });
    return program;
  }

  /** Runs a command on real Linux, in an empty directory. */
  run([program, ...args]) {
    const cwd = mkdtempSync(path.join(this.directory, 'cwd-'));
    const options = { cwd, env: ENVIRONMENT, encoding: 'utf8', timeout: REAL_MS_MAX, killSignal: 'SIGKILL' };
    const { stdout, stderr, status, signal } = spawnSync(program, args, options);
    return { stdout, stderr, exit: { code: status, signal } };
  }

  remove() {
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Its user must close it. The other options are those of `SimWorld`. */
export class GuestWorld {
  constructor({ disk = 'ext4', ...options } = {}) {
    this.world = new SimWorld({ seed: 1, nodes: ['n1'], ...options });
    this.kernel = new Kernel(this.world, REAL_DISK);
    this.runtime = new NativeRuntime(this.kernel);
    for (const node of this.world.nodes) this.world.machine(node).storage.isJournaled = disk === 'ext4';
  }

  /** Boots the node if it is down. The result is filled in as the world runs. */
  start(words, { node = 'n1', environment = {} } = {}) {
    const machine = this.world.machine(node);
    const result = { stdout: '', stderr: '', exit: undefined };
    this.runtime.run(machine.process ?? this.world.spawn(machine), words, {
      environment: { ...ENVIRONMENT, ...environment },
      cwd: dataDirectory(node),
      onStdout: (text) => (result.stdout += text),
      onStderr: (text) => (result.stderr += text),
      onExit: (exit) => (result.exit = exit),
    });
    return result;
  }

  /** Returns false if the world has come to rest first, or has run for ten virtual minutes. */
  runUntil(isDone) {
    const endNs = this.world.nowNs + VIRTUAL_NS_MAX;
    while (!isDone()) if (this.world.nowNs > endNs || !this.world.step()) return false;
    return true;
  }

  /** The result has no `exit` if the command never ends. */
  run(words, options) {
    const result = this.start(words, options);
    this.runUntil(() => result.exit !== undefined);
    return result;
  }

  close() {
    this.kernel.close();
  }
}

/** Gives `use` a `GuestWorld`, and closes that afterwards. */
export function inWorld(options, use) {
  const guests = new GuestWorld(options);
  try {
    return use(guests);
  } finally {
    guests.close();
  }
}

/** Runs one command in a world of its own. */
export function simulate(words, options = {}) {
  return inWorld(options, (guests) => guests.run(words));
}
