/** Shell entry points do the same in the simulator as in a real shell. */
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { launched } from './harness.ts';
import { projectWith } from './shell-project.ts';

const ARGS = ['one', 'two  words', ''];

it.each([
  'set -e\n# Starts it.\nexport A="%{A:-hello world}"\necho "starting  %A" %A\nexec node show.js "%@"\necho no',
  'node show.js %@ "%*" %# "x%@y" "%4" %4 "%{3-unset}" "%{3:-empty}" %{1:+set} "%{9:+set}"',
  'A=local; B=%A node show.js; node show.js; export A; A=later; node show.js; unset A; node show.js',
  ': "%{A:=80}"; node show.js %A %{B:-"a  b" c} "%{B:-it\'s}"; : "%{B:?is required}"; echo no',
  'set -eu; node fail.js || echo "status %?"; ! node fail.js; node fail.js && echo no; node fail.js; echo no',
  'set -u; echo %ABSENT; echo no',
  'if node fail.js; then echo a; elif [ "%1" = one ] && [ ! -z "%2" ]; then\n echo b\nelse echo c; fi',
  '[ 2 -lt 10 ] && [ 2 -ge 2 ] && [ 3 -ne 2 ] && ! [ 3 -le 2 ] && test a != b && [ -n "%3" ]',
  'mkdir -p d/e; [ -d d/e ] && [ ! -f d ] && echo made; mkdir d || rm -rf d absent; [ -e d ] || rm absent',
  '[ -f vars.sh ] && . ./vars.sh; node show.js; set -a; . ./vars.sh; set +a; node show.js',
  'case "%1" in\n -*) echo flag ;;\n "o*") echo no ;;\n x|[m-p]?e) shift; node show.js "%@" ;;\n *) echo no\nesac',
  'if [ "%1" != node ]; then set -- node show.js "%@"; fi\nexec "%@"',
  'A=%(node fail.js 2>&1); echo "%? %A"; export B=`cat vars.sh`; node show.js "%(basename "%0")" %(echo a  b)',
  'node fail.js >/dev/null 2>&1; echo no >&2; (cd ..; A=1; exit 4); echo "%? %A"; { echo -n a; exit 5; }',
  'node show.js a\\ b \\\n  \'c"d\' "e\\"\\%f\\g" h#i --filter=a:* # comment\nsleep 0.01; cd absent || exit',
  'sh -ec \'node show.js "%0" "%1"; false; echo no\' a b',
])('sh: %j', (script) => expectSame(script, 'sh'));

it.each([
  'set -euo pipefail; source "%(dirname "%{BASH_SOURCE[0]}")/vars.sh"; [[ -n %B ]] && node show.js &>/dev/null',
  'if [[ %2 == "two  words" ]]; then A=%(readlink -f show.js) node show.js; fi',
])('bash: %j', (script) => expectSame(script, 'bash'));

async function expectSame(script, shell) {
  const file = `${projectWith(script, shell)}/start.sh`;
  const simulated = await launched([file, ...ARGS], {});
  const env = { PATH: process.env.PATH };
  const real = await execa(shell, [file, ...ARGS], { env, extendEnv: false, reject: false });
  expect([simulated.stdout.replace(/\n$/, ''), simulated.status], simulated.stderr).toEqual([
    real.stdout,
    real.exitCode,
  ]);
}
