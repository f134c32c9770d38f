/** A durable register, and edits to it. `race` and `amnesia` both cause the anomaly `nonlinearizable`. */
import { readFileSync } from 'node:fs';

export const SERVER = readFileSync(new URL('../fixtures/my-target.ts', import.meta.url), 'utf8');

export const EDITS = {
  /** Rare, and needs concurrency: a compare-and-set is checked before it waits for its turn. */
  race: [
    [
      'this.#waiting.push({ from, request: message });',
      `const isChecked = message.f === 'cas' && message.value[0] === this.#registers[message.key];
    this.#waiting.push({ from, request: { ...message, isChecked } });`,
    ],
    ['{ id, f, key, value }: Request', '{ id, f, key, value, isChecked }: Request'],
    ['else if (expected !== old)', 'else if (expected !== old && !isChecked)'],
  ],
  /** Needs a restart. */
  amnesia: [['disk.rename(NEXT_FILE, FILE);', "disk.rename(NEXT_FILE, 'registers.jsn');"]],
  /** This bug has the signature of `amnesia`, but needs two restarts, where `amnesia` needs one. */
  lateAmnesia: [
    ['onStart(): void {', '#hasLoaded = false;\n  onStart(): void {'],
    [
      "this.#env.log({ name: 'ready'",
      "this.#hasLoaded = error === null;\n      this.#env.log({ name: 'ready'",
    ],
    ['disk.rename(NEXT_FILE, FILE);', "disk.rename(NEXT_FILE, this.#hasLoaded ? 'registers.jsn' : FILE);"],
  ],
  slowStart: [['this.#goOn();\n    });', 'this.#env.after(30, () => this.#goOn());\n    });']],
  extraSync: [['disk.truncate(NEXT_FILE, 0);', 'disk.truncate(NEXT_FILE, 0);\n    disk.syncDir(() => {});']],
  /** Another anomaly, in the runs in which a node restarts. */
  assertion: [
    [
      'onStart(): void {',
      `onStart(): void {
    const { disk } = this.#env;
    disk.read('started', (error) => {
      this.#env.always(error !== null, 'the node starts once');
      disk.write('started', 0, new Uint8Array(1));
    });`,
    ],
  ],
};

export function serverWith(names) {
  return names
    .flatMap((name) => EDITS[name])
    .reduce((text, [from, to]) => {
      if (!text.includes(from)) throw new Error(`the server has no ${from}`);
      return text.replace(from, to);
    }, SERVER);
}

export const LOAD = {
  targets: './server.ts',
  'time-limit': 1,
  recovery: 0.5,
  'op-timeout': 0.2,
  'nemesis-interval': 0.2,
  rate: 60,
  concurrency: 3,
  'key-count': 1,
};
