/**
 * A control node like a laptop, in namespaces of its own: its only network is 127.0.0.1, and the engine sees
 * empty directories where it has the project and faultline. As `darwin`, it also has no /proc, and its Node
 * processes report that platform. It is still Linux, and its `ps` is that of procps.
 */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { execa, execaSync } from 'execa';
import { expect } from 'vitest';
import { ROOT } from '../../src/deployments/linux/paths.ts';
import { User } from '../cli/user.ts';
import { scratchDirectory } from '../setup/scratch.ts';
import { GATED_NODE_ARGS, type Gate, gates } from './gates.ts';

const UNSHARE = ['--net', '--mount', '--uts'];
const SET_UP = `
set -e
hostname laptop
ip link set lo up
ip address del 127.0.0.1/8 dev lo
for each in 127.0.0.1 $ALIASES; do ip address add $each/32 dev lo; done
mount --rbind "$1" "$3/faultline"
mount --bind "$2" "$3/project"
cd "$3/project"
if [ "$4" = darwin ]; then mount -t tmpfs none /proc; fi
shift 4
exec "$@"`;

const canUnshare = execaSync('unshare', [...UNSHARE, 'ip', 'link'], { reject: false }).exitCode === 0;
export const NO_LAPTOP = canUnshare ? undefined : 'needs Linux, root and iproute2';

export class Laptop {
  /** Has the project's files, as this process sees them. */
  readonly user = new User();
  readonly home = scratchDirectory('faultline-laptop-');
  readonly #platform: 'linux' | 'darwin';
  readonly #env: Record<string, string>;

  constructor(platform: 'linux' | 'darwin', aliases: readonly string[] = []) {
    for (const name of ['faultline', 'project', 'bin']) mkdirSync(path.join(this.home, name));
    this.#platform = platform;
    this.#env = { ALIASES: aliases.join(' '), ...(platform === 'darwin' && this.#disguise()) };
  }

  #disguise(): Record<string, string> {
    const [bin, preload] = ['bin', 'darwin.cjs'].map((name) => path.join(this.home, name));
    const ps = execaSync('which', ['ps']).stdout;
    writeFileSync(`${bin}/ps`, `#!/bin/sh\nexec unshare --mount-proc ${ps} "$@"\n`, { mode: 0o755 });
    writeFileSync(preload, `Object.defineProperty(process, 'platform', { value: 'darwin' });\n`);
    const esbuild = `@esbuild/linux-${process.arch}/bin/esbuild`;
    return {
      // Without /proc, Node finds its own path in PATH.
      PATH: [bin, path.dirname(process.execPath), process.env.PATH].join(':'),
      NODE_OPTIONS: `--require ${preload}`,
      ESBUILD_BINARY_PATH: createRequire(import.meta.url).resolve(esbuild),
    };
  }

  /** Copies a directory of this repository into the project. */
  with(directory: string): this {
    cpSync(path.join(ROOT, directory), this.user.dir, { recursive: true });
    return this;
  }

  /** Writes a schedule and its gates, and returns the option that selects it. */
  schedule(faults: readonly string[], ...waits: readonly Gate[]): string {
    this.user.write('faults.yaml', faults.map((fault) => `- { ${fault} }`).join('\n'));
    this.user.write('gates.json', gates(...waits)['gates.json']);
    return '--schedule faults.yaml';
  }

  /** Starts `faultline WORDS`. The process that it returns is the control process. */
  start(words: string) {
    const command = [
      process.execPath,
      ...GATED_NODE_ARGS,
      `${this.home}/faultline/dist/src/cli.js`,
      ...words.split(' '),
    ];
    const args = [...UNSHARE, 'sh', '-c', SET_UP, 'sh', ROOT, this.user.dir, this.home, this.#platform];
    const options = { reject: false, stdin: 'ignore', forceKillAfterDelay: false, all: true } as const;
    return execa('unshare', [...args, ...command], { ...options, env: this.#env });
  }

  /** Expects a valid run, and resolves to its files. */
  async pass(words: string) {
    const { exitCode, all } = await this.start(`${words} --seed 1 --no-report`);
    expect(exitCode, all).toBe(0);
    const run = this.user.runs().at(-1)!;
    const read = (...parts: string[]) => this.user.read('runs', run, ...parts);
    const history = read('history.jsonl').trim().split('\n');
    return {
      output: all,
      read,
      history: history.map((line) => JSON.parse(line)),
      ...JSON.parse(read('result.json')),
    };
  }
}

/** The nemeses of a run's faults that took effect. */
export function effective({ faults }): string[] {
  return faults
    .filter(({ effectCount }) => effectCount > 0)
    .map(({ nemesis }) => nemesis)
    .sort();
}
