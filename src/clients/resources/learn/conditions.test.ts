import { expect, it } from 'vitest';
import { distinguishingCondition, MISSING_WORDS } from './conditions.ts';

const response = (body) => ({ isSuccess: true, status: 200, body, text: JSON.stringify(body) });

it.each([
  { success: { took: 1, found: true }, missing: { took: 0, found: false }, body: { found: false } },
  { success: { took: 3, deleted: 1 }, missing: { took: 0, deleted: 0 }, body: { deleted: 0 } },
  { success: { took: 3 }, missing: { took: 0 }, body: undefined },
])('does not take the duration in $missing for a missing record', ({ success, missing, body }) => {
  const condition = distinguishingCondition(response(missing), response(success), MISSING_WORDS);
  expect(condition).toEqual(body && { body });
});
