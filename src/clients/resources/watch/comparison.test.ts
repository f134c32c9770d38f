import { expect, it } from 'vitest';
import { type HarmedRecord, harmReport } from './comparison.ts';

function harmed(resource: string, id: string, fields?: string[]): HarmedRecord {
  const given = { entry: 'example: {}', mayChange: [] };
  const record = { resource, id, ...(fields && { fields }) };
  return { record, resource, id, mayBeDerived: false, text: `record ${id}`, content: '', given };
}

it('offers to accept a harmless change only for a resource that has lost no record', () => {
  const changed = harmed('/authors', '1', ['updatedAt']);
  const report = harmReport([harmed('/notes', '2', ['views']), harmed('/notes', '3'), changed]);
  expect(report.split('\n').slice(4)).toEqual([
    expect.stringMatching(/^If the change is harmless/),
    '  /authors: { example: {}, mayChange: [updatedAt] }',
    expect.stringMatching(/^Unless the application expires .* delete records that the run did not create/),
    expect.stringMatching(/^Only if the records expire/),
    '  /notes: { example: {}, mayChange: true }',
  ]);
  expect(harmReport([changed])).not.toContain('expire');
});
