import { expect, it } from 'vitest';
import { PublishedPorts } from './published-ports.ts';
import { ProjectStartup } from './startup.ts';

let nowMs = 0;
const clock = {
  monotonicMs: () => nowMs,
  after(delayMs, fn) {
    nowMs += delayMs;
    fn();
  },
};
const slow = () => 'db is slow';

function project(settings = {}, spec = {}) {
  return new ProjectStartup({
    target: { kind: 'compose' },
    settings: { startTimeoutS: 1, ...settings },
    ...spec,
  });
}

async function startMs(driver, startup = project()) {
  nowMs = 0;
  await startup.run({
    clock,
    pollMs: 100,
    portPollMs: 500,
    nodes: [],
    pending() {},
    onReady() {},
    ...driver,
  });
  return nowMs;
}

it('a timeout names the option that is in force, and what is pending', async () => {
  await expect(startMs({ pending: () => slow })).rejects.toThrow(
    'the project was not ready within 1 s (--set startTimeoutS=N): db is slow',
  );
  const pods = project({ waitForSetup: 'yes' }, { target: { kind: 'manifests' }, startTimeoutS: 2 });
  await expect(startMs({}, pods)).rejects.toThrow(
    '2 s (--start-timeout): no pod has reported antithesis_setup',
  );
});

it('waits until the system announces its setup', async () => {
  const startup = project({ waitForSetup: 'yes' });
  const pending = () => startup.onLog(nowMs === 300 ? '{"antithesis_setup":{"status":"complete"}}' : 'hello');
  expect(await startMs({ pending }, startup)).toBe(300);
});

it('does not blame the system for the delays and failures of the platform', async () => {
  const pending = () => (nowMs < 3000 ? slow : undefined);
  expect(await startMs({ pending, excusedMs: () => Math.min(nowMs, 2500) })).toBe(3000);
  const checkAtTimeout = () => Promise.reject(new Error('no quota'));
  await expect(startMs({ pending, checkAtTimeout })).rejects.toThrow('no quota');
});

it('lets ready services become stable after the timeout, but not fail again', async () => {
  const isStable = () => nowMs >= 1500;
  expect(await startMs({ isStable })).toBe(1500);
  await expect(startMs({ isStable, pending: () => (nowMs === 1200 ? slow : undefined) })).rejects.toThrow(
    slow(),
  );
});

it.each([
  [{}, 1200, 1500],
  [{}, Infinity, 10_000],
  [{ isUp: false }, Infinity, 0],
  [{ hasFinished: true }, Infinity, 0],
])('a service %o whose port opens at %d ms delays the load by %d ms', async (state, openMs, delayMs) => {
  const ports = new PublishedPorts([{ target: 1 }], async () => [
    { isListening: nowMs >= openMs, status: null },
  ]);
  expect(await startMs({ nodes: [{ isUp: true, ports, probe: () => ports.probe(), ...state }] })).toBe(
    delayMs,
  );
});
