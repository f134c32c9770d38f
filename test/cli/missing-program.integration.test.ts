/** A target from another machine, whose program the shell does not find here. */
import { expect, it } from 'vitest';
import { BadInputError } from '../../src/core/errors.ts';
import { installHere } from '../../src/deployments/linux/server/install.ts';
import mongodb from '../../targets/external/mongodb/index.ts';

it('a program that is missing and has no package is bad input', async () => {
  const target = { ...mongodb, kind: 'server', install: { programs: ['no-such-server'] } };
  await expect(installHere({ target })).rejects.toThrow(BadInputError);
});
