/** A user's target that can be made to misbehave, and real processes to run it with a short watchdog. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { COMMAND, type User } from './user.ts';

export const LIBRARY = new URL('../../dist/src/api/testing.js', import.meta.url).href;
const ENV = { FAULTLINE_HANG_TIMEOUT: '2' };

/** A correct one-node register, which executes `mistake` on its 20th request. */
export const register = (mistake = '') => `
import { writeFileSync } from 'node:fs';
import { valueCodec } from 'faultline';

export default {
  name: 'register',
  summary: 'a register',
  protocol: valueCodec(),
  nodeCount: 1,
  program(env) {
    const values = {};
    let requests = 0;
    return {
      onStart() {},
      onMessage(from, { id, f, key, value }) {
        if (++requests === 20) { writeFileSync('started', ''); ${mistake} }
        const old = values[key] ?? null;
        const isRejected = f === 'cas' && value[0] !== old;
        if (f !== 'read' && !isRejected) values[key] = f === 'cas' ? value[1] : value;
        const ok = { type: 'ok', value: f === 'read' ? old : value };
        env.send(from, { id, reply: isRejected ? { type: 'fail', error: 'precondition-failed' } : ok });
      },
    };
  },
  clients: {
    register(env, node) {
      let id = 0;
      let done;
      return {
        invoke({ f, key, value }, callback) {
          done = callback;
          env.send(node, { id: ++id, f, key: String(key), value });
        },
        onMessage: (_, m) => m.id === id && done(m.reply),
        close() {},
      };
    },
  },
};`;
export const SPIN = 'for (;;);';

export const node = (user: User, args: readonly string[], env: Record<string, string> = ENV) =>
  execa(process.execPath, args, { cwd: user.dir, env, reject: false, forceKillAfterDelay: false });
export const faultline = (user: User, args: string, env?: Record<string, string>) =>
  node(user, [COMMAND, ...args.split(' ')], env);

export async function started(user: User): Promise<void> {
  while (!existsSync(path.join(user.dir, 'started'))) await sleep(20);
}
