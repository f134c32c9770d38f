/** `process`, its standard streams and `console`. */
import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import path from 'node:path';
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { format } from 'node:util';
import { USER_ID } from '../../../sim/kernel/task.ts';
import { addVariables } from '../launch/startup.ts';
import type { ProgramHost } from '../program-host.ts';
import { rejectingEach } from './unsupported.ts';

/** Facts about the Node installation, which programs may read. */
const INHERITED = [
  'version',
  'versions',
  'arch',
  'platform',
  'release',
  'features',
  'config',
  'execPath',
  'allowedNodeEnvironmentFlags',
] as const;
const REJECTED = [
  ...['binding', '_linkedBinding', 'dlopen', 'execve', 'setUncaughtExceptionCaptureCallback'],
  ...['setuid', 'setgid', 'seteuid', 'setegid', 'setgroups', 'initgroups'],
];
const PARENT_PID = 1;
const MEMORY = { rss: 50e6, heapTotal: 20e6, heapUsed: 10e6, external: 1e6, arrayBuffers: 1e5 };

function simulatedProcess(host: ProgramHost): object {
  const { command, environment, cwd, onStdout, onStderr } = host.spec;
  const emitter = Object.defineProperty(new EventEmitter(), Symbol.toStringTag, { value: 'process' });
  const nowNs = () => BigInt(Math.round(host.uptimeMs() * 1e6)) + 1_000_000_000n;
  const hrtime = ([seconds, nanos]: [number, number] = [0, 0]): [number, number] => {
    const elapsed = nowNs() - BigInt(seconds) * 1_000_000_000n - BigInt(nanos);
    return [Number(elapsed / 1_000_000_000n), Number(elapsed % 1_000_000_000n)];
  };
  const stderr = outputStream(host, 2, onStderr);
  const simulated = Object.assign(emitter, {
    ...Object.fromEntries(INHERITED.map((name) => [name, process[name]])),
    ...rejectingEach(host, 'process.', REJECTED),
    title: 'node',
    pid: host.pid,
    ppid: PARENT_PID,
    argv0: 'node',
    argv: [process.execPath, path.resolve(cwd, command.script), ...command.args],
    execArgv: [...command.execArgv],
    env: environmentOf(environment, (zone) => host.setTimeZone(zone)),
    exitCode: undefined as number | undefined,
    stdout: outputStream(host, 1, onStdout),
    stderr,
    stdin: inputStream(host),
    loadEnvFile(file = '.env'): void {
      const { readFileSync } = host.builtin<typeof import('node:fs')>('fs');
      addVariables(simulated.env, [readFileSync(file, 'utf8')]);
    },
    cwd: () => host.cwd(),
    chdir(directory: string): void {
      host.chdir(host.builtin<{ realpathSync(name: string): string }>('fs').realpathSync(directory));
    },
    exit: (code?: number | null): never => host.exit(Number(code ?? simulated.exitCode ?? 0)),
    reallyExit: (code: number): never => host.exit(code),
    abort: () => host.signal(host.pid, 'SIGABRT'),
    kill: (pid: number, signal: string | number = 'SIGTERM') => kill(host, pid, signal),
    // Looked up at each call: the real function is wrapped while programs run.
    nextTick: (callback: () => void, ...args: unknown[]) => process.nextTick(callback, ...args),
    hrtime: Object.assign(hrtime, { bigint: nowNs }),
    uptime: () => host.uptimeMs() / 1000,
    memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: MEMORY.rss / 1024 }),
    threadCpuUsage: () => ({ user: 0, system: 0 }),
    constrainedMemory: () => 0,
    availableMemory: () => host.builtin<{ freemem(): number }>('os').freemem(),
    getActiveResourcesInfo: () => [],
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
    _rawDebug: (...args: unknown[]) => void stderr.write(`${format(...args)}\n`),
    hasUncaughtExceptionCaptureCallback: () => false,
    openStdin: (): Readable => simulated.stdin.resume(),
    report: rejectingEach(host, 'process.report.', ['getReport', 'writeReport']),
    debugPort: 9229,
    sourceMapsEnabled: false,
    getgroups: () => [USER_ID],
    umask: () => 0o022,
    ...Object.fromEntries(['getuid', 'geteuid', 'getgid', 'getegid'].map((name) => [name, () => USER_ID])),
    setSourceMapsEnabled: () => {},
    getBuiltinModule: (name: string) =>
      process.getBuiltinModule('module').isBuiltin(name)
        ? host.builtin(name.replace(/^node:/, ''))
        : undefined,
    emitWarning(given: string | Error, options: string | { type?: string; code?: string } = {}): void {
      const { type: name = 'Warning', code } = typeof options === 'string' ? { type: options } : options;
      const warning = typeof given === 'string' ? Object.assign(new Error(given), { name, code }) : given;
      process.nextTick(() => {
        stderr.write(`(node:${host.pid}) ${warning.name}: ${warning.message}\n`);
        emitter.emit('warning', warning);
      });
    },
  });
  return simulated;
}

/** Values that are assigned become strings. */
function environmentOf(
  given: ProgramHost['spec']['environment'],
  onZone: (zone?: string) => void,
): NodeJS.ProcessEnv {
  const defined = Object.entries(given).filter(([, value]) => value !== undefined);
  return new Proxy(Object.fromEntries(defined.map(([name, value]) => [name, String(value)])), {
    set(variables, name, value) {
      if (name === 'TZ') onZone(String(value));
      return Reflect.set(variables, name, String(value));
    },
    deleteProperty(variables, name) {
      if (name === 'TZ') onZone();
      return Reflect.deleteProperty(variables, name);
    },
  });
}

function kill(host: ProgramHost, pid: number, signal: string | number): true {
  const named = Object.entries(constants.signals).find((entry) => entry.includes(signal));
  if (signal !== 0 && named === undefined)
    throw Object.assign(new TypeError(`Unknown signal: ${signal}`), { code: 'ERR_UNKNOWN_SIGNAL' });
  if ((signal === 0 && Number(pid) === PARENT_PID) || host.signal(Number(pid), named?.[0] ?? 0)) return true;
  throw Object.assign(new Error('kill ESRCH'), {
    errno: -constants.errno.ESRCH,
    code: 'ESRCH',
    syscall: 'kill',
  });
}

/** Synchronous, as a pipe is on Linux. */
function outputStream(host: ProgramHost, fd: number, onText: (text: string) => void): Writable {
  const decoder = new StringDecoder();
  const stream = new Writable({
    decodeStrings: false,
    highWaterMark: 2 ** 30,
    autoDestroy: false,
    write(chunk: string | Buffer, _encoding, done) {
      if (host.isAlive) onText(typeof chunk === 'string' ? chunk : decoder.write(chunk));
      done();
    },
  });
  return Object.assign(stream, { fd, _isStdio: true, ref: () => stream, unref: () => stream });
}

/** It keeps the program alive while it is being read. */
function inputStream(host: ProgramHost): Readable {
  const handle = host.handle();
  handle.unref();
  const stream: Readable = new Readable({
    read() {
      const input = host.spec.lineage?.input;
      input?.readBy(host.pid);
      if (input !== undefined) return;
      const pending = host.handle();
      host.later(0, () => {
        pending.close();
        stream.push(null);
      });
    },
  });
  const [ref, unref] = [() => handle.ref(), () => handle.unref()];
  stream
    .on('resume', ref)
    .on('pause', unref)
    .on('close', () => handle.close());
  stream.on('newListener', (event) => event === 'readable' && handle.ref());
  return Object.assign(stream, { fd: 0, ref, unref });
}

function simulatedConsole(host: ProgramHost): object {
  const { stdout, stderr } = host.builtin<{ stdout: Writable; stderr: Writable }>('process');
  const output = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  const started = new Map<string, number>();
  const timeLog = (label = 'default', ...data: unknown[]): void =>
    output.log('%s: %dms', label, (host.uptimeMs() - (started.get(label) ?? 0)).toFixed(3), ...data);
  return Object.assign(output, {
    Console,
    ...Object.fromEntries(['profile', 'profileEnd', 'timeStamp'].map((name) => [name, () => {}])),
    time: (label = 'default') => void started.set(label, host.uptimeMs()),
    timeLog,
    timeEnd(label = 'default'): void {
      timeLog(label);
      started.delete(label);
    },
  });
}

export const PROCESS_MODULES = {
  process: simulatedProcess,
  console: simulatedConsole,
} as const;
