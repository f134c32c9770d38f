import { expect, it } from 'vitest';
import { positionText } from './code-position.ts';

const DRIVER = '/app/node_modules/.pnpm/pg@8.0.0/node_modules/pg/lib/client.js';
const ORM = 'C:\\app\\node_modules\\@orm\\core\\db.js';

it.each([
  [[], undefined],
  [['/app/api.js', DRIVER], 'api.js:1'],
  [[DRIVER, DRIVER], 'pg/lib/client.js:1'],
  [[DRIVER, ORM, '/app/api.js', '/app/main.js'], 'pg/lib/client.js:1, called from api.js:3'],
  [[DRIVER, ORM, ORM], 'pg/lib/client.js:1, called from @orm/core/db.js:3'],
  [['/app/my_node_modules/a.js'], 'a.js:1'],
  [['/app/node_modules/faultline/targets/raft/log.js'], 'log.js:1'],
])('gives the position of %j', (files, text) => {
  expect(positionText(files.map((file, i) => ({ file, line: i + 1 })))).toBe(text);
});
