/**
 * Edits a second database at random, with the spec fields and requests that the workloads never use. The
 * monitors judge what the operator makes of them.
 */
import type { Random } from '../../../../src/index.ts';
import { NAMESPACE } from '../../api/objects.ts';
import { GROUP, KIND } from '../../databases.ts';
import { APPLY, check, type Exchange, request, type Script } from './http.ts';

const NAME = 'side';
const EDITS = 5;
const GAP_MS = 1200;
const CORE = `/api/v1/namespaces/${NAMESPACE}`;
const MALFORMED_KEYS = ['{"shown":"k"}', '{"accepted":[]}'] as const;

const change = (version: number, more: object) => ({ table: 't', version, from: 'a', ...more });
const SPECS: readonly object[] = [
  { paused: true },
  { deletionProtection: true },
  { deletionProtection: false },
  { version: '1' },
  { version: '2.1' },
  { restoreFrom: 'none' },
  { backups: { everySeconds: 2, keep: 2 } },
  { migrations: [change(1, { to: 'b' }), change(2, { from: 'b', backup: `${NAME}-kept` })] },
  { migrations: [change(1, { to: 'c' }), change(3, { to: 'b' })] },
  { migrations: [change(1, { to: 'a' })] },
  { migrations: [change(1, { to: 'b', multiplyBy: 0 })] },
  { migrations: [change(1, {})] },
];

function pathOf(kind: string, name: string): string {
  return `/apis/${GROUP}/namespaces/${NAMESPACE}/${kind.toLowerCase()}s/${name}`;
}

function apply(kind: string, name: string, spec: object): Exchange {
  return request(`PATCH ${pathOf(kind, name)}`, { apiVersion: GROUP, kind, metadata: { name }, spec }, APPLY);
}

export function* sideDatabase(random: Random): Script {
  for (let i = 0; i < EDITS; i++) {
    const spec = { size: 1, version: '2', paused: false, ...random.pick(SPECS), ...random.pick(SPECS) };
    const edit = random.chance(0.6)
      ? apply(KIND.cluster, NAME, spec)
      : random.pick([
          request(`DELETE ${pathOf(KIND.cluster, NAME)}`),
          apply(KIND.backup, `${NAME}-kept`, { database: NAME }),
          request(`PATCH ${CORE}/secrets/${NAME}-keys`, {
            data: { keys: btoa(random.pick(MALFORMED_KEYS)) },
          }),
          request(`PATCH ${CORE}/pods/${NAME}-0/status`, {
            status: { phase: random.pick(['Failed', 'Succeeded']) },
          }),
        ]);
    const { status, lines } = yield { ...edit, delayMs: random.int(GAP_MS) };
    // The gateway retries a conflict with the operator's status updates. Two creations may still collide.
    const { reason } = lines[0] as { reason?: string };
    const isRace = reason === 'NotFound' || reason === 'AlreadyExists';
    check(`${edit.method} ${edit.path}`, { status, lines }, { status: () => status < 300 || isRace });
  }
}
