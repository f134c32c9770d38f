import { describe, expect, it } from 'vitest';
import log from './log.ts';
import { type LogBug, LogService } from './testing/log-service.ts';
import { checkHistory, runAgainst, SHORT_RUN } from './testing/run-workload.ts';

function played(bug?: LogBug, options = SHORT_RUN) {
  const service = new LogService(bug);
  return runAgainst(log, (op, process) => service.respond(op, process), options);
}

function typesWith(bug: LogBug): readonly string[] {
  const { results, valid } = checkHistory(log, played(bug));
  expect(valid).toBe(false);
  return Object.keys(results.log!.stats!.anomalies as object);
}

describe('workload log', () => {
  it('passes logs that keep everything in order', () => {
    const { valid, results } = checkHistory(log, played());
    expect(results.log!.summary).toMatch(
      /^1?\d\d\d messages acknowledged in 4 keys, .* none lost, duplicated/,
    );
    expect(valid).toBe(true);
    expect(results.log!.stats).toMatchObject({ unsure: 0, allowed: { 'poll-skip': expect.any(Number) } });
  });

  it('has consumers that read from the beginning until their polls are empty', () => {
    const history = [...played(undefined, { ...SHORT_RUN, keyCount: 2 })].filter(({ type }) => type === 'ok');
    const seeks = history.filter(({ value }) => (value as { seek?: string }).seek === 'beginning');
    expect(seeks).toMatchObject([{ value: { keys: [0, 1] } }, { value: { keys: [0, 1] } }]);
    for (const { process } of seeks) {
      const last = history.findLast((op) => op.process === process)!;
      expect(last).toMatchObject({ f: 'poll', value: [['poll', {}]] });
    }
  });

  it.each([
    [100, true],
    [Infinity, false],
  ])('a drain that cannot pass a message for %d s is valid: %s', (stallS, expected) => {
    const service = new LogService();
    const pollCounts = new Map<number, number>();
    let untilNs: number | undefined;
    const respond = (op, process, timeNs) => {
      if (op.value?.seek) pollCounts.set(process, 0);
      if (op.f !== 'poll' || !pollCounts.has(process)) return service.respond(op, process);
      untilNs ??= timeNs + stallS * 1e9;
      pollCounts.set(process, pollCounts.get(process) + 1);
      const isBlocked = pollCounts.get(process) > 1 && timeNs < untilNs;
      return isBlocked ? { type: 'info', error: 'timeout', latencyNs: 5e9 } : service.respond(op, process);
    };
    const history = runAgainst(log, respond, { ...SHORT_RUN, passesHistory: true });
    const { valid, results } = checkHistory(log, history, { ...SHORT_RUN, recoveryS: 10 });
    expect(valid).toBe(expected);
    expect(results.availability.anomalies.map(({ type }) => type)).toEqual(
      valid ? [] : ['partly-unavailable'],
    );
    expect(history.timeNsAt(history.length - 1)).toBeLessThan(160e9);
  });

  const bugs: readonly [LogBug, string][] = [
    ['loses', 'inconsistent-offsets'],
    ['doubles', 'duplicate'],
    ['skips', 'poll-skip'],
    ['repeats', 'nonmonotonic-poll'],
    ['reorders', 'int-nonmonotonic-send'],
    ['shows-uncommitted', 'precommitted-read'],
    ['forgets', 'inconsistent-offsets'],
  ];
  it.each(bugs)('finds faulty logs: %s', (bug, type) => {
    expect(typesWith(bug)).toContain(type);
  });

  it('finds lost messages in a log that never reuses an offset', () => {
    const service = new LogService('loses');
    const blind = (value: unknown) =>
      (value as unknown[][]).map((micro) =>
        micro[0] === 'send' ? ['send', micro[1], [null, (micro[2] as number[])[1]]] : micro,
      );
    const history = runAgainst(log, (op, process) => {
      const { value } = service.respond(op, process);
      return { type: 'ok', value: op.f === 'send' || op.f === 'txn' ? blind(value) : value };
    });
    const { valid, results } = checkHistory(log, history);
    expect(valid).toBe(false);
    expect(Object.keys(results.log!.stats!.anomalies as object)).toEqual(['unseen']);
  });
});
