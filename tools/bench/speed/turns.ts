/**
 * Runs commands in short turns, so that all of them see the same drift of a shared machine. Consecutive runs
 * of one command can differ by a fifth, which would hide most changes.
 */
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';

const TURN_MS = 300;

export interface Contender {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
}

export interface Ending {
  readonly exitCode: number | undefined;
  readonly output: string;
}

/** A command with its workers. It starts in its first turn. */
class ProcessGroup {
  readonly #contender: Contender;
  #running: { readonly pid: number; readonly ended: Promise<Ending> } | undefined;
  ending: Ending | undefined;

  constructor(contender: Contender) {
    this.#contender = contender;
  }

  async takeTurn(): Promise<void> {
    if (this.#running === undefined) {
      const { argv, cwd, env = {} } = this.#contender;
      const child = execa(argv[0]!, argv.slice(1), { cwd, env, detached: true, reject: false, all: true });
      this.#running = {
        pid: child.pid!,
        ended: child.then(({ exitCode, all }) => ({ exitCode, output: all })),
      };
    }
    this.signal('SIGCONT');
    this.ending = await Promise.race([this.#running.ended, setTimeout(TURN_MS, undefined)]);
    this.signal('SIGSTOP');
  }

  signal(name: NodeJS.Signals): void {
    if (this.#running === undefined || this.ending !== undefined) return;
    try {
      process.kill(-this.#running.pid, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}

export async function runInTurns(contenders: readonly Contender[]): Promise<Ending[]> {
  const groups = contenders.map((contender) => new ProcessGroup(contender));
  // Ctrl-C does not reach these groups, and a stopped one would stay forever.
  const interrupt = (signal: NodeJS.Signals): void => {
    for (const group of groups) group.signal('SIGKILL');
    process.kill(process.pid, signal);
  };
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const waiting = [...groups];
  for (const group of waiting) {
    await group.takeTurn();
    if (group.ending === undefined) waiting.push(group);
  }
  process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  return groups.map(({ ending }) => ending!);
}
