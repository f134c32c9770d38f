import { describe, expect, it } from 'vitest';
import { Reader, Writer } from '../../../src/index.ts';
import { parseJob, parseSchedule, parseTenant } from '../client/parse-specs.ts';
import type { JobState } from '../state/records.ts';
import { type Command, command, type Report, rejections } from './commands.ts';
import { Machine } from './machine.ts';

const LIMITS = { retainedJobs: 100, retainedLedgerEntries: 100, scheduledRunsPerTick: 10 };

/** A state machine with registered workers of four slots each. */
class Fixture {
  readonly machine = new Machine(LIMITS);

  constructor(workers = 1) {
    const capacity = { cpu: 4000, memory: 4000, slots: 4 };
    for (let node = 1; node <= workers; node++) this.do({ kind: 'join', node, nonce: node, capacity });
  }

  /** Returns the rejection reasons. */
  do(wanted: Command): string {
    const writer = new Writer();
    command.encode(wanted, writer);
    return rejections.decode(new Reader(this.machine.apply(writer.bytesCopy()))).join();
  }

  submit(id: string, more: object = {}): string {
    const job = parseJob({ id, task: 'work', cpu: 100, memory: 100, attempts: 1, ...more });
    return this.do({ kind: 'submit', jobs: [job] });
  }

  /** Reports the job's outcome, as its worker would. */
  end(id: string, ending: Report['ending'] = 'done'): void {
    const { token } = this.machine.tables.jobs.get(id)!;
    this.do({ kind: 'ended', reports: [{ token, ending, ranMs: 5 }] });
  }

  state(id: string): JobState | undefined {
    const { jobs, ended } = this.machine.tables;
    return (jobs.get(id) ?? ended.get(id))?.state;
  }

  running(tenant: string): number {
    return [...this.machine.tables.leases.values()].filter((lease) => lease.tenant === tenant).length;
  }

  /** A copy that is restored from a snapshot. */
  restored(): Fixture {
    const other = new Fixture(0);
    const capture = this.machine.capture();
    other.machine.clear();
    for (let part = capture.next(); part !== null; part = capture.next()) other.machine.restore(part.slice());
    return other;
  }
}

describe('the scheduler state machine', () => {
  it('runs a job once, after its dependencies, and deduplicates it', () => {
    const fixture = new Fixture();
    expect(fixture.submit('a') + fixture.submit('b', { after: ['a'] })).toBe('');
    expect([fixture.state('a'), fixture.state('b')]).toEqual(['running', 'blocked']);
    fixture.end('a');
    expect([fixture.state('a'), fixture.state('b')]).toEqual(['done', 'running']);
    expect(fixture.submit('a')).toBe('');
    expect(fixture.state('a')).toBe('done');
    expect(fixture.submit('a', { cpu: 7 })).toBe('job a: another job has this id');
  });

  it('fails the dependents of a dead job, until both are retried', () => {
    const fixture = new Fixture();
    fixture.submit('a');
    fixture.submit('b', { after: ['a'] });
    fixture.end('a', 'failed');
    expect([fixture.state('a'), fixture.state('b')]).toEqual(['dead', 'dead']);
    expect(fixture.do({ kind: 'retry', job: 'b' })).toMatch('which has ended without success');
    expect(fixture.do({ kind: 'retry', job: 'a' }) + fixture.do({ kind: 'retry', job: 'b' })).toBe('');
    expect([fixture.state('a'), fixture.state('b')]).toEqual(['running', 'blocked']);
  });

  it('counts each dependency of a retried job once', () => {
    const fixture = new Fixture();
    fixture.submit('a');
    fixture.submit('c');
    fixture.submit('b', { after: ['a', 'c'] });
    fixture.end('c', 'failed');
    expect(fixture.do({ kind: 'retry', job: 'c' }) + fixture.do({ kind: 'retry', job: 'b' })).toBe('');
    fixture.end('a', 'done');
    expect(fixture.state('b')).toBe('blocked');
    fixture.end('c', 'done');
    expect(fixture.state('b')).toBe('running');
  });

  it('rejects invalid commands with a reason, and changes no state', () => {
    const fixture = new Fixture();
    const small = parseTenant({ name: 'small', slots: 2, cpu: 150, jobsMax: 1 });
    fixture.do({ kind: 'tenant', tenant: small });
    expect(fixture.submit('a', { tenant: 'nobody' })).toMatch('there is no tenant nobody; define it');
    expect(fixture.submit('a', { after: ['a'] })).toBe('job a: it depends on itself');
    expect(fixture.submit('a', { after: ['b'] })).toMatch('it waits for b, which is not there');
    expect(fixture.submit('a', { tenant: 'small', cpu: 200 })).toMatch('larger than the quota of small');
    expect(fixture.submit('a', { attempts: 0 })).toMatch('attempts must be at least 1');
    expect(fixture.submit('a', { cpu: 0, memory: 0 })).toMatch('no cpu and no memory');
    expect(fixture.submit('a', { tenant: 'small' }) + fixture.submit('b')).toBe('');
    expect(fixture.submit('c', { tenant: 'small' })).toMatch('which is its limit (jobsMax)');
    expect(fixture.do({ kind: 'tenant', tenant: { ...small, weight: 0 } })).toMatch(
      'weight must be at least 1',
    );
    const schedule = parseSchedule({ id: 's', task: 'work', line: '61 * * * *' }, 0);
    expect(fixture.do({ kind: 'plan', schedule })).toMatch(
      'schedule s: "61 * * * *": "61" is not a valid minute',
    );
    // A token that has not been issued.
    fixture.do({ kind: 'ended', reports: [{ token: 99_999, ending: 'done', ranMs: 5 }] });
    expect([fixture.state('a'), fixture.state('b')]).toEqual(['running', 'running']);
  });

  it('reassigns the jobs of a lost worker, and ignores its late reports', () => {
    const fixture = new Fixture(2);
    fixture.submit('a');
    const { token } = fixture.machine.tables.jobs.get('a')!;
    const { node } = fixture.machine.tables.leases.get(token)!;
    const { registration } = fixture.machine.tables.workers.get(node)!;
    fixture.do({ kind: 'lost', node, registration });
    expect(fixture.machine.tables.jobs.get('a')!.token).toBeGreaterThan(token);
    fixture.do({ kind: 'ended', reports: [{ token, ending: 'done', ranMs: 5 }] });
    expect(fixture.state('a')).toBe('running');
  });

  it('preempts for a tenant until it has its fair share', () => {
    const fixture = new Fixture();
    for (const name of ['red', 'blue']) fixture.do({ kind: 'tenant', tenant: parseTenant({ name }) });
    for (let i = 0; i < 6; i++) fixture.submit(`r${i}`, { tenant: 'red' });
    for (let i = 0; i < 6; i++) fixture.submit(`b${i}`, { tenant: 'blue' });
    expect([fixture.running('red'), fixture.running('blue')]).toEqual([4, 0]);
    expect(fixture.machine.blocked()).toEqual(['blue', 'red']);
    for (let i = 0; i < 4; i++) {
      for (const tenant of ['blue', 'red']) fixture.do({ kind: 'preempt', tenant });
      for (const lease of fixture.machine.takeEvents().revoked)
        fixture.do({ kind: 'ended', reports: [{ token: lease.token, ending: 'stopped', ranMs: 5 }] });
    }
    expect([fixture.running('red'), fixture.running('blue')]).toEqual([2, 2]);
    expect(fixture.state('r3')).toBe('ready');
  });

  it('assigns no jobs to a draining or silent worker', () => {
    const fixture = new Fixture(1);
    fixture.do({ kind: 'drain', node: 1, isDraining: true });
    fixture.submit('a');
    expect(fixture.state('a')).toBe('ready');
    fixture.do({ kind: 'drain', node: 1, isDraining: false });
    expect(fixture.state('a')).toBe('running');
    const { registration } = fixture.machine.tables.workers.get(1)!;
    fixture.do({ kind: 'silent', registration, isSilent: true });
    fixture.submit('b');
    expect(fixture.state('b')).toBe('ready');
  });

  it('catches up on missed runs according to the policy', () => {
    const fixture = new Fixture();
    for (const missed of ['all', 'once']) {
      const schedule = parseSchedule({ id: missed, task: 'work', line: '* * * * *', missed }, 0);
      expect(fixture.do({ kind: 'plan', schedule })).toBe('');
    }
    fixture.do({ kind: 'tick', nowS: 200 });
    fixture.do({ kind: 'tick', nowS: 100 });
    const ids = [...fixture.machine.tables.jobs.keys()];
    expect(ids).toEqual(['all@60', 'once@60', 'all@120', 'all@180']);
  });

  it('does not repeat a run of a schedule that is deleted and created again', () => {
    const fixture = new Fixture();
    const schedule = parseSchedule({ id: 's', task: 'work', line: '* * * * *', cpu: 100 }, 0);
    const planAndTick = () => {
      fixture.do({ kind: 'unplan', schedule: 's' });
      fixture.do({ kind: 'plan', schedule });
      fixture.do({ kind: 'tick', nowS: 60 });
    };
    planAndTick();
    planAndTick();
    expect(fixture.running('default')).toBe(1);
    fixture.end('s@60');
    planAndTick();
    expect([fixture.state('s@60'), fixture.running('default')]).toEqual(['done', 0]);
  });

  it('defers a scheduled run while its tenant is at jobsMax, without holding up other tenants', () => {
    const fixture = new Fixture();
    fixture.do({ kind: 'tenant', tenant: parseTenant({ name: 'small', jobsMax: 2 }) });
    for (const tenant of ['small', 'default']) {
      const spec = { id: tenant, tenant, task: 'work', line: '* * * * *', missed: 'all', cpu: 100 };
      fixture.do({ kind: 'plan', schedule: parseSchedule(spec, 0) });
    }
    const runsOf = (tenant: string) =>
      [...fixture.machine.tables.jobs.values()].filter((job) => job.tenant === tenant).map(({ id }) => id);
    fixture.do({ kind: 'tick', nowS: 240 });
    expect(runsOf('small')).toEqual(['small@60', 'small@120']);
    expect(runsOf('default')).toHaveLength(4);
    expect(fixture.machine.hasDueRun(240)).toBe(false);
    fixture.end('small@60');
    expect(fixture.machine.hasDueRun(240)).toBe(true);
    fixture.do({ kind: 'tick', nowS: 240 });
    expect(runsOf('small')).toEqual(['small@120', 'small@180']);
  });

  it('behaves the same after a snapshot is restored', () => {
    const fixture = new Fixture(2);
    fixture.do({ kind: 'tenant', tenant: parseTenant({ name: 'red', weight: 2 }) });
    const schedule = parseSchedule({ id: 's', task: 'work', line: '@hourly' }, 0);
    fixture.do({ kind: 'plan', schedule });
    for (let i = 0; i < 12; i++) fixture.submit(`j${i}`, { tenant: i % 2 === 0 ? 'red' : 'default' });
    fixture.submit('last', { after: ['j1'] });
    fixture.end('j0');
    const other = fixture.restored();
    for (const each of [fixture, other]) {
      each.end('j1');
      each.end('j2', 'stopped');
      each.do({ kind: 'tick', nowS: 4000 });
    }
    const written = [fixture, other].map(({ machine }) =>
      JSON.stringify([...machine.tables.leases.values()]),
    );
    expect(written[1]).toBe(written[0]);
    expect(other.state('last')).toBe(fixture.state('last'));
  });
});

describe('invalid JSON input', () => {
  it('is rejected with a message that names the field', () => {
    const job = { id: 'a', task: 'work' };
    expect(() => parseJob({ ...job, cpu: -1 })).toThrow('a job: cpu must be a non-negative integer, not -1');
    expect(() => parseJob({ task: 'work' })).toThrow('a job: id must be a non-empty string, not omitted');
    expect(() => parseJob({ ...job, colour: 1 })).toThrow('a job has no field "colour"');
    expect(() => parseJob([])).toThrow('a job must be an object, not []');
    expect(() => parseJob({ ...job, after: 'b' })).toThrow('after must be a list of strings');
    const schedule = { ...job, line: '@daily', missed: 'never' };
    expect(() => parseSchedule(schedule, 0)).toThrow('missed must be all or once, not "never"');
  });
});
