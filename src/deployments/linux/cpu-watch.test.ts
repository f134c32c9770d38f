/** Starvation, as measured on a pretended /proc of two cores. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { CpuMeter } from './cpu-meter.ts';
import { CpuWatch } from './cpu-watch.ts';

const NODE = process.pid + 1;
const STARVED = { ran: 10, waited: 90 };

/** Each entry is one second, in ticks of 10 ms: the node's, and those of both cores together. */
function starvedSeconds(seconds, { parent = process.pid, cgroup = '/', nice = 0 } = {}) {
  const root = mkdtempSync(path.join(tmpdir(), 'proc-'));
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(root, { recursive: true });
  });
  const write = (file, text) => {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), text);
  };
  const totals = { all: 0, ran: 0, waited: 0, idle: 0, stolen: 0 };
  const pass = (second) => {
    for (const [name, ticks] of Object.entries({ all: 200, ...second })) totals[name] += ticks;
    const { all, ran, waited, idle, stolen } = totals;
    const core = `${(all - idle - stolen) / 2} 0 0 ${idle / 2} 0 0 0 ${stolen / 2} 0 0`;
    // The run may not use the third core, which is idle.
    write('stat', `cpu  0\ncpu0 ${core}\ncpu1 ${core}\ncpu2 0 0 0 ${all / 2} 0 0 0 0 0 0\n`);
    const stat = `${NODE} (a) b) R ${parent} 0 0 0 0 0 0 0 0 0 ${ran} 0 0 0 20 ${nice} 1`;
    write(`${NODE}/stat`, stat);
    write(`${NODE}/task/${NODE}/stat`, stat);
    write(`${NODE}/task/${NODE}/schedstat`, `${ran * 1e7} ${waited * 1e7} 1\n`);
  };
  write(`${process.pid}/status`, 'Cpus_allowed:\t00000000,00000003\n');
  write(`${NODE}/cgroup`, `0::${cgroup}\n`);
  // What happened before the run does not count.
  pass(STARVED);
  const meter = new CpuMeter(() => ['c0ffee'], root);
  const watch = new CpuWatch(
    () => meter.measure(),
    () => Date.now() * 1e6,
  );
  for (const second of seconds) {
    pass(second);
    vi.advanceTimersByTime(1000);
  }
  watch.stop();
  return watch.starved.map(({ fromNs, untilNs }) => `${fromNs / 1e9}-${untilNs / 1e9}`);
}

it('reports the periods in which a node waited for cores that other programs used', () => {
  expect(starvedSeconds([{}, STARVED, STARVED, {}, STARVED])).toEqual(['1-3', '4-5']);
});

it.each([
  ['a container of the run waits', STARVED, { parent: 0, cgroup: '/system.slice/docker-c0ffee.scope' }],
  ['a hypervisor takes the cores', { ran: 20, stolen: 170 }, {}],
])('a run is starved if %s', (_, second, node) => {
  expect(starvedSeconds([second], node)).toEqual(['0-1']);
});

it.each([
  ['its node is dead on a fully loaded machine', {}, {}],
  ['its node spins beside six other busy threads', { ran: 29, waited: 71 }, {}],
  ['its own threads spin and keep each other waiting', { ran: 150, waited: 95 }, {}],
  ['its own CPU limit holds it back', { ...STARVED, idle: 100 }, {}],
  ['only a background thread waits', STARVED, { nice: 19 }],
  ['the container of another run waits', STARVED, { parent: 0, cgroup: '/docker/decade' }],
])('a run is not starved if %s', (_, second, node) => {
  expect(starvedSeconds([second], node)).toEqual([]);
});

it('measures nothing without /proc', () => {
  expect(new CpuMeter(() => [], path.join(import.meta.dirname, 'missing')).measure()).toBeUndefined();
});

it.each([
  [true, [{ fromNs: 0, untilNs: 5e9 }]],
  [false, []],
])("if runs share the clients' thread (%s), a blocked thread starves a run for %j", (isShared, spans) => {
  const timesNs = [0, 5e9];
  const watch = new CpuWatch(
    () => undefined,
    () => timesNs.shift(),
    isShared,
  );
  watch.stop();
  expect(watch.starved).toEqual(spans);
});

it.each([
  [19, 0.5],
  [0, 0],
])(
  'if a process of the run with nice %i uses one of two busy cores, %d of the time is idle',
  (nice, idleRatio) => {
    const root = mkdtempSync(path.join(tmpdir(), 'proc-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(path.join(root, `${NODE}`));
    writeFileSync(path.join(root, 'stat'), 'cpu0 100 0 0 0 0 0 0 0\ncpu1 100 0 0 0 0 0 0 0\n');
    const stat = `${NODE} (a) R ${process.pid} 0 0 0 0 0 0 0 0 0 100 0 0 0 20 ${nice} 1`;
    writeFileSync(path.join(root, `${NODE}/stat`), stat);
    expect(new CpuMeter(() => [], root).measure()).toMatchObject({ idleRatio, foreignRatio: 0.5 });
  },
);
