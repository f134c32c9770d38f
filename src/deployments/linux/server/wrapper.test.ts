import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { serverWrapper } from './wrapper.ts';

it.each([
  ['ann:x:1000:100::/:/bin/sh', 1000],
  ['daemon:x:1:1000::/:/bin/sh', 65_534],
])('with the user %s, a server that refuses root gets the uid %i', (passwd, uid) => {
  const read = vi.spyOn(fs, 'readFileSync').mockReturnValueOnce(passwd);
  syncBuiltinESMExports();
  onTestFinished(() => {
    read.mockRestore();
    syncBuiltinESMExports();
  });
  const spec = { command: { refusesRoot: true }, user: { uid: 0 }, dataDirectory: '/' };
  expect(serverWrapper(spec)).toContain(`--map-user=${uid}`);
});
