import { describe, expect, it } from 'vitest';
import { parseExpression } from './expression.ts';
import { nextAfter } from './next.ts';
import { parseZone } from './zone.ts';

const BERLIN = 'CET-1CEST,M3.5.0,M10.5.0/3';

/** The next moments after one, as UTC. */
function due(text: string, tz: string, after: string, count = 3): string[] {
  const [line, zone] = [parseExpression(text), parseZone(tz)];
  if (typeof line === 'string' || typeof zone === 'string') throw new Error(`${line} ${zone}`);
  let atS = Date.parse(`${after}Z`) / 1000;
  return Array.from({ length: count }, () => {
    atS = nextAfter(line, zone, atS)!;
    return new Date(atS * 1000).toISOString().slice(0, 19);
  });
}

describe('cron', () => {
  it('parses fields, steps, lists, ranges and names', () => {
    expect(due('*/20 9-10 * * *', 'UTC', '2024-05-01T10:20:00', 2)).toEqual([
      '2024-05-01T10:40:00',
      '2024-05-02T09:00:00',
    ]);
    expect(due('30 */2 * * * *', 'UTC', '2024-05-01T10:20:31', 1)).toEqual(['2024-05-01T10:22:30']);
    expect(due('0 12 * feb,mar mon-tue', 'UTC', '2024-02-27T12:00:00', 1)).toEqual(['2024-03-04T12:00:00']);
    expect(due('@monthly', 'UTC', '2023-12-31T23:59:59', 1)).toEqual(['2024-01-01T00:00:00']);
    expect(due('0 0 29 2 *', 'UTC', '2097-01-01T00:00:00', 1)).toEqual(['2104-02-29T00:00:00']);
  });

  it('matches either the day or the weekday if both are restricted', () => {
    expect(due('0 0 13 * 5', 'UTC', '2024-09-10T00:00:00')).toEqual([
      '2024-09-13T00:00:00',
      '2024-09-20T00:00:00',
      '2024-09-27T00:00:00',
    ]);
  });

  it('runs a job once if its local time repeats', () => {
    // On 27 October 2024 clocks in Berlin went from 03:00 back to 02:00, at 01:00 UTC.
    expect(due('30 2 * * *', BERLIN, '2024-10-26T12:00:00', 2)).toEqual([
      '2024-10-27T00:30:00',
      '2024-10-28T01:30:00',
    ]);
    expect(due('30 2 * * *', BERLIN, '2024-10-27T01:10:00', 1)).toEqual(['2024-10-28T01:30:00']);
  });

  it('runs a job whose local time is skipped by a transition', () => {
    expect(due('30 2 * * *', BERLIN, '2024-03-30T12:00:00', 2)).toEqual([
      '2024-03-31T01:00:00',
      '2024-04-01T00:30:00',
    ]);
    expect(due('30 2 * * *', BERLIN, '2024-03-31T00:59:59', 1)).toEqual(['2024-03-31T01:00:00']);
    expect(due('30 2 * * *', BERLIN, '2024-03-31T01:00:00', 1)).toEqual(['2024-04-01T00:30:00']);
  });

  it('keeps intervals across transitions', () => {
    const half = ['2024-10-27T00:30:00', '2024-10-27T01:00:00', '2024-10-27T01:30:00', '2024-10-27T02:00:00'];
    expect(due('*/30 * * * *', BERLIN, '2024-10-27T00:00:00', 4)).toEqual(half);
  });

  it('supports southern zones, unusual offsets and Julian days', () => {
    expect(due('0 12 * * *', 'AEST-10AEDT,M10.1.0,M4.1.0/3', '2024-01-10T02:00:00', 1)).toEqual([
      '2024-01-11T01:00:00',
    ]);
    expect(due('0 12 * * *', '<+0545>-5:45', '2024-01-10T00:00:00', 1)).toEqual(['2024-01-10T06:15:00']);
    // A clock that is put forward by ten seconds on 1 March, and back half a minute later.
    const odd = 'AAA0BBB-0:00:10,J60/12:00:00,J60/12:00:40';
    expect(due('35 0 12 1 3 *', odd, '2024-02-29T13:00:00', 2)).toEqual([
      '2024-03-01T12:00:25',
      '2025-03-01T12:00:25',
    ]);
  });

  it('names the cause of a parse error', () => {
    expect(parseExpression('* * *')).toMatch('has 3 fields');
    expect(parseExpression('61 * * * *')).toBe(
      '"61 * * * *": "61" is not a valid minute; use 0 to 59, as in 4, 1-5, */10 or 1,3',
    );
    for (const bad of ['*/0 * * * *', '5-1 * * * *', '1-2-3 * * * *', '* * * * mon-', 'a * * * *'])
      expect(parseExpression(bad), bad).toMatch('" is not a valid ');
    expect(parseExpression('0 0 30 2 *')).toMatch('there is no such day');
    expect(parseZone('Europe/Berlin')).toMatch('give POSIX TZ rules');
    expect(parseZone('CET-1CEST,M13.5.0,M10.5.0')).toMatch('"M13.5.0" is not a valid transition date');
  });
});
