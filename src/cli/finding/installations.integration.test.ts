import { existsSync, realpathSync } from 'node:fs';
import { expect, it } from 'vitest';
import { titled } from '../../../test/titled.ts';
import { usedVersions } from './installations.ts';

/** On Debian, this file is a link to a program of the package redis-tools. */
const LINK = '/usr/bin/redis-server';
const canRun = existsSync(LINK) && existsSync('/usr/bin/dpkg-query');

it.runIf(canRun)(
  titled('lists the package of the link to a program', canRun ? undefined : "needs Debian's redis-server"),
  () => {
    const versions = usedVersions([], [realpathSync(LINK)], [], {}, [{ path: LINK, state: 'a link' }]);
    expect(versions.map(({ name }) => name)).toContain('redis-server');
  },
);
