/** The project of the shell tests, whose entry point is `start.sh`. */
import { projectOf } from './project.ts';

const FILES = {
  'show.js': 'console.log(JSON.stringify([process.env.A, process.env.B, ...process.argv.slice(2)]));',
  'fail.js': "console.error('failed'); process.exitCode = 3;",
  'vars.sh': '# comment\nA=sourced\nexport B="$A too"\n',
};

/** `%` stands for `$`, which keeps the scripts apart from template literals. */
export const projectWith = (script, shell = 'sh') =>
  projectOf({
    ...FILES,
    'start.sh': `#!/bin/${shell}\ncd "$(dirname "$0")"\n${script.replaceAll('%', '$')}\n`,
  });
