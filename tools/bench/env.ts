/** The overhead of the real `Env`: one client and one echo node, which replies at once or after an fsync. */
import type { Env } from '../../src/index.ts';
import type { Bench, Row } from './main.ts';
import { drive, type Issue, medianPace, type Pace } from './shared/closed-loop.ts';
import echo, { type EchoMessage } from './shared/echo.ts';
import { Nodes } from './shared/nodes.ts';

const REPEATS = 3;
const SECONDS = 2;
const WINDOWS = [1, 64, 1024];
const BYTES = new Uint8Array(100);

class EchoClient {
  readonly #env: Env<EchoMessage>;
  readonly #waiting = new Map<number, () => void>();

  constructor(env: Env<EchoMessage>) {
    this.#env = env;
  }

  issue(isDurable: boolean): Issue {
    return (number, done) => {
      this.#waiting.set(number, done);
      this.#env.send(this.#env.nodes[0]!, { number, isDurable, bytes: BYTES });
    };
  }

  onMessage(_from: string, { number }: EchoMessage): void {
    const done = this.#waiting.get(number);
    this.#waiting.delete(number);
    done?.();
  }
}

async function once(isDurable: boolean, window: number): Promise<Pace> {
  const nodes = await Nodes.start({ target: echo, targetPath: 'dist/tools/bench/shared/echo.js', count: 1 });
  try {
    const issue = nodes.client((env) => new EchoClient(env)).issue(isDurable);
    return await drive({ issue, window, seconds: SECONDS, cpuMs: nodes.cpuMs });
  } finally {
    await nodes.close();
  }
}

async function row(isDurable: boolean, window: number): Promise<Row> {
  const paces: Pace[] = [];
  for (let i = 0; i < REPEATS; i++) paces.push(await once(isDurable, window));
  const what = `${isDurable ? 'fdatasync, then answer' : 'answer'}, window ${window}`;
  return { what, figures: medianPace(paces) };
}

const env: Bench = {
  about: `Messages of 100 bytes to one node and back over TCP, ${SECONDS} s each, medians of ${REPEATS}.`,
  async measure() {
    const rows: Row[] = [];
    for (const isDurable of [false, true])
      for (const window of WINDOWS) rows.push(await row(isDurable, window));
    return rows;
  },
};

export default env;
