/** Commands open what the release stored, with the same verdicts, exit codes and JSON fields. */
import { describe, expect, it } from 'vitest';
import { shapeViolations } from './baseline.ts';
import { testRecordedCommands } from './recorded-commands.ts';

testRecordedCommands('unit');

describe('the comparison of JSON fields', () => {
  const shape = { seed: 'number', report: null, faults: [{ f: 'string' }] };
  it.each([
    [{ seed: 1, report: 'x', faults: [{}, { f: 'kill', added: 1 }], added: 1 }, []],
    [
      { seed: '1', faults: [{ g: 'kill' }] },
      ['.seed is string, not number', '.report is missing', '.faults[].f is missing'],
    ],
    [{ seed: null, report: null, faults: [] }, ['.seed is null', '.faults[] is missing']],
  ])('allows additions and nothing else: %#', (json, violations) => {
    expect(shapeViolations(shape, [json])).toEqual(violations);
  });
});
