import { expect, it } from 'vitest';
import { sourceText } from './source-text.ts';

const RAFT = 'faultline/dist/targets/raft';
const LONG = 'a-directory-with-a-rather-long-name';

it.each([
  [
    [`node_modules/${RAFT}/consensus/replication.js`, `node_modules/${RAFT}/group.js`],
    'replication.js:21 send ← group.js:22 send',
  ],
  [[`node_modules/.pnpm/faultline@0.3.0/node_modules/${RAFT}/caller.js`], 'caller.js:21 send'],
  [['node_modules/pg/lib/client.js'], 'pg/lib/client.js:21 send'],
  [[`node_modules/@redis/client/${LONG}/lib/socket.js`], '@redis/client/…/lib/socket.js:21 send'],
  [[`src/${LONG}/orders/index.js`, 'src/index.js'], '…/orders/index.js:21 send'],
  [[`src/${LONG}-${LONG}.js`], `${LONG}-${LONG}.js:21`],
])('keeps the file name and the line of %j', (files, text) => {
  const frames = files.map((file, i) => ({ file, line: 21 + i, name: 'send' }));
  expect(sourceText({ stack: [...frames.keys()] }, frames)).toBe(text);
});
