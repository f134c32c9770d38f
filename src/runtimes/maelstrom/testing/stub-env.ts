/** An `Env` that collects what a program sends, with timers that a test advances. */
import { KeyedRandom } from '../../../core/random.ts';
import { type Settings, settingsInForce } from '../../../core/setting.ts';
import type { Env } from '../../../env/env.ts';
import { NoDisk } from '../../../env/no-disk.ts';
import type { Message } from '../../../target/maelstrom/message.ts';
import { MAELSTROM_SETTINGS } from '../settings.ts';

export const DEFAULT_SETTINGS: Settings = settingsInForce(MAELSTROM_SETTINGS);

export function stubEnv(id: string, seed = 0) {
  const sent: Message[] = [];
  const timers: (() => void)[] = [];
  const env: Env<Message> = {
    id,
    nodes: ['n0', 'n1'],
    peers: ['n1'],
    random: new KeyedRandom(seed, id),
    settings: DEFAULT_SETTINGS,
    disk: new NoDisk((fn) => fn()),
    now: () => 0,
    monotonic: () => 0,
    send: (_, message) => void sent.push(message),
    after(_, fn) {
      timers.push(fn);
      return { cancel() {} };
    },
    log() {},
  };
  const runTimers = () => {
    while (timers.length > 0) timers.shift()!();
  };
  return { env, sent, runTimers };
}
