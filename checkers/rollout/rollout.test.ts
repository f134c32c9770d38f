import { describe, expect, it } from 'vitest';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import { isSettled, rollout, type Step } from './index.ts';

const DESIRED = { size: 3, version: '2' };
const ALL = ['db-0', 'db-1', 'db-2'];
const DECLARED: OpSpec = { process: 0, f: 'declare', value: DESIRED, fromMs: 0, toMs: 1 };

/** A cluster that is as it is wanted, apart from what a test says. */
function seen(change: object = {}) {
  const members = ALL.map((member) => [member, '2', true]);
  return {
    wanted: DESIRED,
    generation: 4,
    said: { isReady: true, generation: 4 },
    members,
    volumes: ALL,
    ...change,
  };
}

function observed(value: unknown, fromMs = 60_000): OpSpec {
  return { process: 1, f: 'observe', output: value, fromMs, toMs: fromMs + 1 };
}

function step(change: Partial<Step> & Pick<Step, 'did' | 'member'>): Step {
  return { revision: 9, by: 'operator@n1', ready: ALL, voters: ALL, isRetired: false, ...change };
}

const LED = step({ did: 'lead', member: 'operator@n1' });

function trailed(steps: readonly Step[]): OpSpec {
  return { process: 2, f: 'trail', output: [LED, ...steps], fromMs: 70_000, toMs: 70_001 };
}

function check(specs: readonly OpSpec[], faults = [faultOf(10, 20)]) {
  return rollout().check(historyOf([DECLARED, ...specs]), contextOf({ faults }));
}

const typesOf = (result: ReturnType<typeof check>) => result.anomalies.map(({ type }) => type);

describe('the state of a cluster', () => {
  it('converges to its spec', () => {
    expect(check([observed(seen()), trailed([])])).toMatchObject({ valid: true, anomalies: [] });
    expect(isSettled(seen())).toBe(true);
  });

  it.each([
    ['a member is missing', { members: [['db-0', '2', true]], said: { isReady: false, generation: 4 } }],
    ['a member is not ready', { members: ALL.map((member) => [member, '2', member !== 'db-1']) }],
    ['a volume is left over', { volumes: [...ALL, 'db-3'] }],
    ['a migration is open', { migrations: [[1, false]] }],
    ['the operator has said nothing', { said: { isReady: false, generation: 4 } }],
  ])('is not settled while %s', (_, change) => {
    const result = check([observed(seen(change)), trailed([])]);
    expect(typesOf(result)).toEqual(['not-settled']);
    expect(result.anomalies[0]!.message).toMatch(/, 59.98 s after the last fault/);
  });

  it('is rolled back only from a version that does not start', () => {
    const status = { isReady: false, generation: 4, rolledBackTo: '2' };
    expect(isSettled(seen({ said: status, wanted: { size: 3, version: '3-broken' } }))).toBe(true);
    expect(isSettled(seen({ said: status, wanted: { size: 3, version: '3' } }))).toBe(false);
  });

  it('may take time to converge after the last fault', () => {
    const early = check([observed(seen({ volumes: [] })), trailed([])], [faultOf(10, 55_000)]);
    expect(early).toMatchObject({ valid: 'unknown', anomalies: [] });
  });

  it('is observed, not taken from the reported status', () => {
    const members = ALL.map((member) => [member, member === 'db-2' ? '1' : '2', true]);
    const result = check([observed(seen({ members }), 30), observed(seen()), trailed([])]);
    expect(typesOf(result)).toEqual(['untrue-status']);
    expect(result.anomalies[0]!.message).toContain('db-2 has version 1 instead of 2');
  });

  it('gets a new deadline after it is recreated', () => {
    const rebuilt: OpSpec = { process: 3, f: 'rebuild', fromMs: 59_000, toMs: 59_001 };
    const rest = [observed(seen({ volumes: [] })), trailed([])];
    expect([check(rest).valid, check([rebuilt, ...rest]).valid]).toEqual([false, 'unknown']);
  });

  it('is not rolled back to the desired version', () => {
    const status = { isReady: false, generation: 4, rolledBackTo: '2' };
    expect(typesOf(check([observed(seen({ said: status })), trailed([])]))).toEqual(['untrue-status']);
  });
});

describe('an operator', () => {
  const checked = (steps: readonly Step[]) => typesOf(check([observed(seen()), trailed(steps)]));
  const gone = step({ did: 'remove', member: 'db-2', ready: ['db-0', 'db-1'] });

  it('may restart members, and remove those that have left', () => {
    const retired = step({
      did: 'remove',
      member: 'db-1',
      ready: ['db-0'],
      voters: ['db-0'],
      isRetired: true,
    });
    const volume = step({ did: 'remove-volume', member: 'db-1' });
    expect(checked([gone, step({ did: 'add', member: 'db-2' }), retired, volume])).toEqual([]);
  });

  it('never leaves less than a majority', () => {
    expect(checked([{ ...gone, ready: ['db-0'] }])).toEqual(['below-quorum']);
    expect(checked([{ ...gone, ready: ['db-0'], by: 'c4' }])).toEqual([]);
  });

  it('may restart one of two members only if the database is meant to have two, and the other is ready', () => {
    const ofTwo = { ...gone, voters: ['db-0', 'db-2'], ready: ['db-0'] };
    const pair: OpSpec = { ...DECLARED, process: 9, value: { ...DESIRED, size: 2 } };
    const inPair = (each: Step) => typesOf(check([pair, observed(seen()), trailed([each])]));
    expect(checked([ofTwo])).toEqual(['below-quorum']);
    expect(inPair(ofTwo)).toEqual([]);
    expect(inPair({ ...ofTwo, ready: [] })).toEqual(['below-quorum']);
  });

  it('may restart one of two members of a database whose size the history does not declare', () => {
    const added = step({ did: 'add', member: 'db-0', database: 'db' });
    const ofTwo = (database: string, ready: string[]) => {
      const voters = [`${database}-0`, `${database}-1`];
      return checked([added, step({ did: 'remove', member: voters[1]!, database, voters, ready })]);
    };
    expect(ofTwo('side', ['side-0'])).toEqual([]);
    expect(ofTwo('side', [])).toEqual(['below-quorum']);
    expect(ofTwo('db', ['db-0'])).toEqual(['below-quorum']);
  });

  it('adds no member twice', () => {
    const add = step({ did: 'add', member: 'db-0' });
    expect(checked([add, add])).toEqual(['doubled-member']);
  });

  it('keeps the data of members that return', () => {
    expect(checked([gone, step({ did: 'remove-volume', member: 'db-2' })])).toEqual(['lost-volume']);
  });

  it('reports only actions that it has taken', () => {
    const event = step({ did: 'say-removed', member: 'db-2' });
    expect(checked([gone, event])).toEqual([]);
    expect(checked([event, gone])).toEqual(['untrue-event']);
  });

  it('acts only while it is the leader', () => {
    expect(checked([{ ...gone, by: 'operator@n2' }])).toEqual(['two-operators']);
  });
});
