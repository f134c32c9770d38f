/** Histories of schedulers, operators and other services, with random mistakes. */
import type { LeaseRow } from '../../../checkers/jobs/ledger.ts';
import type { Observation, Step } from '../../../checkers/rollout/index.ts';
import type { Random } from '../../../src/index.ts';
import { type Draft, type Sources, scheduled, times, unreliable } from './source.ts';

const UNIX_S = 1_700_000_000;
const MEMBERS = ['db-0', 'db-1', 'db-2'];

export const SERVICES: Sources = {
  jobs(random) {
    const ids = ['j0', 'j1', 'j2'];
    const specs = ids.map((id) => ({
      ...{ id, tenant: 'red', cpu: 1, memory: 1, priority: 0, after: [] },
      ...{ attempts: 1, failing: random.int(2) },
    }));
    const requests = times(6, (): Draft => {
      const submit = { f: 'submit', value: random.pick(specs) };
      return random.pick([
        unreliable(random, submit),
        unreliable(random, submit),
        { ...submit, outcome: 'fail', error: 'precondition-failed' },
        unreliable(random, { f: 'cancel', value: random.pick(ids) }),
        unreliable(random, { f: 'drain', value: 1 }),
      ]);
    });
    const leases = times(random.int(4), (i): LeaseRow => {
      const [job, node, ending] = [random.pick(ids), 1 + random.int(2), random.pick(['done', 'lost'])];
      return {
        job,
        tenant: 'red',
        node,
        token: 10 * i + 5,
        until: 10 * i + 9,
        ending,
        cpu: 1,
        memory: 1,
        ranMs: 3,
      };
    });
    const jobs = ids
      .filter(() => random.chance(0.8))
      .map((id, number) => ({ id, number, state: random.pick(['done', 'dead', 'cancelled', 'queued']) }));
    const charged = { red: { cpuMs: 3 * leases.length + random.int(2), memoryMs: 3 * leases.length } };
    const ledgers = times(3, () => ({ f: 'ledger', output: { jobs, leases, charged } }));
    const logs = times(3, (i) => {
      const token = random.int(3);
      return {
        node: `n${1 + token}`,
        timeNs: (20 * i + 5) * 1e6,
        text: `acts {"job":"j0","token":${token}}`,
      };
    });
    return {
      history: scheduled(random, [...requests, ...ledgers]),
      logs,
      faults: [],
      options: { boundMs: 5 },
    };
  },

  migration(random) {
    const drafts = times(10, (): Draft => {
      const rows = times(random.int(3), (id) => [id, random.pick([null, 0, 1, 2])]);
      return random.pick([
        unreliable(random, { f: 'increment', value: random.int(2) }),
        { f: 'scan', output: { version: random.int(2), rows } },
        { f: 'observe', output: { ...observation(random), migrations: [[1, random.chance(0.5)]] } },
      ]);
    });
    return { history: scheduled(random, drafts) };
  },

  rollout(random) {
    const trail = times(6, (revision): Step => {
      const did = random.pick<Step['did']>([
        'add',
        'remove',
        'remove-volume',
        'say-added',
        'say-removed',
        'lead',
      ]);
      const [by, member] = [random.pick(['operator-1', 'operator-2']), random.pick(MEMBERS)];
      const ready = MEMBERS.filter((other) => other !== member && random.chance(0.6));
      return {
        revision,
        by,
        did,
        member: did === 'lead' ? by : member,
        ready,
        voters: MEMBERS,
        isRetired: false,
      };
    });
    const drafts = [
      { f: 'declare', value: { size: 3, version: 'v2' } },
      ...times(3, () => ({ f: 'observe', output: observation(random) })),
      { f: 'trail', output: trail },
    ];
    return { history: scheduled(random, drafts), faults: [], options: { convergenceMs: 5 } };
  },

  schedules(random) {
    const plan = { f: 'plan', value: { id: 's', everyS: 10 }, output: { atS: UNIX_S, firstS: UNIX_S + 10 } };
    const reads = times(4, () => {
      const runs = times(random.int(4), () => UNIX_S + random.pick([5, 10, 10, 15, 20, 30, 60]));
      return { f: 'runs', value: 's', output: { untilS: UNIX_S + random.int(40), runs } };
    });
    return { history: scheduled(random, [plan, ...reads], 10_000), faults: [] };
  },

  testimony(random) {
    const experiment = () => ({ f: 'experiment', value: { seed: 1, lies: random.chance(0.2) } });
    const drafts = [
      ...times(2, (number) => ({
        ...experiment(),
        output: random.chance(0.1) ? null : report(random, number),
      })),
      { f: 'recall', value: { node: 'n1', number: 0 }, output: random.pick([null, report(random, 0)]) },
    ];
    return { history: scheduled(random, drafts) };
  },
};

function observation(random: Random): Observation {
  const members = MEMBERS.slice(random.pick([0, 0, 0, 2])).map(
    (member) => [member, random.chance(0.9) ? 'v2' : 'v1', random.chance(0.9)] as const,
  );
  const said = { isReady: random.chance(0.5), generation: 1 };
  return {
    wanted: { size: 3, version: 'v2' },
    generation: 1,
    said,
    members,
    volumes: MEMBERS.slice(random.int(3)),
  };
}

/** A harness's record of one read and one partition, beside what the system observed. */
function report(random: Random, number: number) {
  const mostly = <T>(right: T, wrong: T) => (random.chance(0.85) ? right : wrong);
  const read = { process: mostly(0, 1), f: 'read', key: 1 };
  const cut = { type: 'info', process: 'nemesis' };
  const history = [
    { ...read, type: 'invoke', value: null, timeNs: mostly(1e6, 2e6) },
    { ...read, type: mostly('ok', 'fail'), value: mostly(5, 6), timeNs: mostly(4e6, 2.5e6) },
    { ...cut, f: 'start-cut', value: { nodes: [mostly('n1', 'n2')] }, timeNs: 5e6 },
    { ...cut, f: 'stop-cut', value: { effect: { count: mostly(2, 1) } }, timeNs: 6e6 },
  ].slice(mostly(0, 2));
  const requests = [
    { process: 0, f: 'read', key: 1, value: null, askedNs: 1e6, isDone: true, answer: 5, answeredNs: 3e6 },
  ];
  const faults = [{ node: 'n1', fromNs: 5e6, untilNs: mostly<number | null>(6e6, null), lost: 2 }];
  return { node: 'n1', number, history, verdict: true, requests, faults };
}
