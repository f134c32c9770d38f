/**
 * A mount namespace in which some directories are overlays, whose changes stay in memory. Only file
 * descriptors of this process and the programs inside hold the namespace, so the kernel releases all of it
 * however the run ends.
 */
import { spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmdirSync } from 'node:fs';
import path from 'node:path';

/**
 * $1 is an empty directory. Pairs follow, outermost first: `overlay` or `real`, and a path. Each path is
 * first bound to a number, because an overlay hides what is mounted below it, and because the options of an
 * overlay cannot have every character of a path. Without `redirect_dir`, no directory could be renamed.
 */
const MOUNT = `
set -e
mount -n -t tmpfs -o mode=700 tmpfs "$1"; cd "$1"; shift
bind() { mount -n --no-canonicalize --bind "$1" "$2"; }
stash() {
  if [ -d "$2" ]; then mkdir $i; else : >$i; fi
  bind "$2" $i
}
cover() {
  if [ "$1" = real ]; then bind $i "$2"; return; fi
  mkdir $i.upper $i.work
  chown "$(stat -c %u:%g $i)" $i.upper; chmod "$(stat -c %a $i)" $i.upper
  mount -n -t overlay -o lowerdir=$i,upperdir=$i.upper,workdir=$i.work,redirect_dir=on overlay "$2"
}
each() {
  step=$1; shift; i=0
  while [ $# -gt 0 ]; do $step "$1" "$2"; shift 2; i=$((i + 1)); done
}
each stash "$@"; each cover "$@"
echo mounted; read -r _ || true`;

export interface Mount {
  /** A `real` path inside an overlay is written as without the overlay. */
  readonly kind: 'overlay' | 'real';
  /** Without symbolic links. */
  readonly path: string;
}

type Descriptors = Readonly<Record<'namespace' | 'root' | 'layers', number>>;

export class OverlayNamespace {
  readonly #mounts: readonly Mount[];
  readonly #fds: Descriptors;

  private constructor(mounts: readonly Mount[], fds: Descriptors) {
    this.#mounts = mounts;
    this.#fds = fds;
  }

  /** Rejects with the reason if this machine cannot mount them. `scratch` is any writable directory. */
  static async make(given: readonly Mount[], scratch: string): Promise<OverlayNamespace> {
    const mounts = given.toSorted((a, b) => a.path.length - b.path.length);
    const mountPoint = mkdtempSync(path.join(scratch, 'overlay-'));
    const script = ['sh', '-c', MOUNT, 'sh', mountPoint, ...mounts.flatMap(({ kind, path }) => [kind, path])];
    // Its own process group: Ctrl-C must reach only the control process.
    const child = spawn('unshare', ['--mount', '--propagation', 'slave', ...script], { detached: true });
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
    child.stdin.on('error', () => {});
    child.once('error', (error) => (errors += error.message));
    const ended = new Promise<false>((resolve) => child.once('close', () => resolve(false)));
    const mounted = new Promise<true>((resolve) => child.stdout.on('data', () => resolve(true)));
    try {
      if (!(await Promise.race([mounted, ended]))) throw new Error(errors.split('\n')[0]);
      const open = (name: string): number => openSync(`/proc/${child.pid}/${name}`, 'r');
      const fds = { namespace: open('ns/mnt'), root: open('root'), layers: open('cwd') };
      return new OverlayNamespace(mounts, fds);
    } finally {
      child.stdin.end();
      await ended;
      rmdirSync(mountPoint);
    }
  }

  /** The path through which this process reaches `/` of the namespace. */
  get root(): string {
    return `/proc/self/fd/${this.#fds.root}`;
  }

  /** Each overlay, and the directory that has its changed files. */
  get changes(): { readonly directory: string; readonly upper: string }[] {
    return this.#mounts.flatMap(({ kind, path }, i) =>
      kind === 'overlay' ? { directory: path, upper: `/proc/self/fd/${this.#fds.layers}/${i}.upper` } : [],
    );
  }

  /** The prefix of a command that runs in the namespace. `nsenter --wd` would open the real directory. */
  wrapper(cwd: string): string[] {
    const enter = ['nsenter', `--mount=/proc/${process.pid}/fd/${this.#fds.namespace}`];
    return [...enter, 'sh', '-c', 'cd "$1" && shift && exec "$@"', 'sh', cwd];
  }

  close(): void {
    for (const fd of Object.values(this.#fds)) closeSync(fd);
  }
}
