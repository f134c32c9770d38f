/** Assertions from the program to the verdict, on real processes. */
import { describe, expect, it } from 'vitest';
import { envProgramTests, fixture, test } from './assertions.ts';

envProgramTests('local');

describe('assertions of an external server', () => {
  const target = fixture('asserting/server.ts');

  it('are read from both files, and from its client', async () => {
    const { valid, statuses } = await test({ target });
    expect(statuses).toEqual({
      'with an SDK': 'failed',
      'without an SDK': 'passed',
      'in the client': 'passed',
    });
    expect(valid).toBe(false);
  });

  it('count even if the server never becomes ready', async () => {
    const { valid, reasons } = await test({ target, settings: { crash: 'at-start' } });
    expect(valid).toBe(false);
    expect(reasons[0]).toContain('always "with an SDK" was false on n1');
  });
});
