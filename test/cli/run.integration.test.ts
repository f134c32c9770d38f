/** `faultline test` as a process, whose standard output the user's modules share. */
import { expect, it } from 'vitest';
import { REFUSING } from './modules.ts';
import { User } from './user.ts';

it('a run is unknown if nothing could be tested, and prints of its target stay out of the result', async () => {
  const prints = "console.log('a module may print');\nprocess.stdout.write('and write');\n";
  const user = new User({ 'refusing.ts': REFUSING + prints });
  const answer = await user.runJson('test ./refusing.ts -t 1 --no-report');
  expect(answer).toMatchObject({ valid: 'unknown', exitCode: 2 });
  expect(answer.reasons).toContain('no operation succeeded, so nothing was tested');
});
