import { expect, it } from 'vitest';
import { parseLogEvent, parseRoleEvent } from './log-event.ts';
import { logEventName } from './log-event-name.ts';

const simulated = ({ name, ...fields }) => `${name} ${JSON.stringify(fields)}`;
const real = (event) => JSON.stringify({ t: 1700000000000, ...event });

it.each([
  [
    { name: 'became-leader', term: 3 },
    { role: 'leader', term: '3', group: '' },
  ],
  [
    { term: 4, of: 'shard-2-', name: 'became-candidate' },
    { role: 'candidate', term: '4', group: 'shard-2-' },
  ],
  [
    { name: 'voted', term: 5, for: 'n2' },
    { role: undefined, term: '5', group: '' },
  ],
  [{ name: 'became-primary' }, { role: 'primary', term: undefined, group: '' }],
  [{ name: 'rejected', why: 'n2 became-leader', term: 6 }, undefined],
])('%j is the same event in the simulator and on a real node', (event, role) => {
  const { name, ...fields } = event;
  for (const text of [simulated(event), real(event)]) {
    const wallMs = text === real(event) ? 1700000000000 : undefined;
    expect(parseLogEvent(text)).toEqual({ name, fields, wallMs });
    expect(parseRoleEvent(text)).toEqual(role);
    expect(logEventName(text)).toBe(name);
  }
});

it('a truncated line, or the JSON of another logger, has no role', () => {
  for (const text of ['{"t":1,"name":"became-leader","te', '{"level":30,"name":"became-leader"}', '{"t":1}'])
    expect(parseRoleEvent(text)).toBeUndefined();
});
