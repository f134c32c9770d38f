/** What a soak reports about the code of a Node program. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { SERVERS, SOAK, userOf } from './covered-server.ts';

const lineOf = (server, text) => SERVERS[server].split('\n').findIndex((line) => line.includes(text)) + 1;
const brief = ({ total, neverRan }) => [
  total,
  ...neverRan.map(({ file, line, name }) => `${path.basename(file)}:${line} ${name}`),
];

describe('a soak', () => {
  it.each(Object.keys(SERVERS))('names what never ran in %s', async (server) => {
    const user = userOf(server);
    const at = (text) => `${server}:${lineOf(server, text)}`;
    const { coverage, valid } = await user.runJson(
      `${SOAK} --seeds 2 -j 1 --nemesis kill --lcov out/lcov.info`,
    );
    expect(valid).toBe(true);
    expect(brief(coverage.functions)).toEqual([3, `${at('function compact')} compact`]);
    expect(brief(coverage.catches)).toEqual([2, `${at('// never')} createServer callback`]);

    const lcov = user.read('out/lcov.info').split('\n');
    expect(lcov.filter((line) => line.startsWith('SF:'))).toEqual([
      `SF:${coverage.catches.neverRan[0].file}`,
    ]);
    expect(lcov).toEqual(
      expect.arrayContaining([
        `FN:${lineOf(server, 'function lock')},lock`,
        'FNDA:2,lock',
        'FNDA:0,compact',
        `DA:${lineOf(server, 'recovering')},2`,
      ]),
    );
    expect(lcov.filter((line) => /^DA:\d+,0$/.test(line))).toEqual(
      ['function compact', 'unreachable', '// never', 'destroy'].map(
        (text) => `DA:${lineOf(server, text)},0`,
      ),
    );
  });

  it('shows the catch block that needs a crash if there was none, and replaces its own lcov file', async () => {
    const user = userOf('server.cjs');
    user.write('lcov.info', 'TN:faultline\nSF:/old.js\n');
    const { stdout } = await user.run(`${SOAK} --seeds 1 --nemesis pause --lcov lcov.info`);
    expect(stdout).toMatch(
      /\nnemeses +effective faults \(and operations that succeeded during them\): pause [1-9]/,
    );
    expect(stdout).toContain('\nfunctions     1 of 3 never ran: server.cjs:4 compact\n');
    expect(stdout).toContain(
      '\ncatch blocks  2 of 2 never ran: server.cjs:11 in lock, server.cjs:21 in createServer',
    );
    expect(user.read('lcov.info')).toContain('server.cjs');
  });

  it.each([
    [`${SOAK} --lcov notes.txt`, 'notes.txt was not written: it exists, and is not an lcov file'],
    [`${SOAK} --lcov node_modules`, 'node_modules is a directory'],
    ['soak raft --lcov lcov.info', '--lcov needs a Node server or a Maelstrom node with --on sim, not raft'],
  ])('rejects %s before the first seed', async (words, message) => {
    const user = userOf('server.cjs');
    const { stdout, stderr, exitCode } = await user.run(words);
    expect(stderr).toContain(message);
    expect(stderr).not.toContain('at a time');
    expect([stdout, exitCode > 2, user.read('notes.txt')]).toEqual(['', true, 'mine']);
  });
});

it('a program does not see its probes', async () => {
  const prelude = `const double = (n) => { if (n) return 2 * n; };
const where = () => { if (double) return new Error().stack; };
console.log(String(double), new Function('return ' + double)()(2), /:\\d+:\\d+/.exec(where())[0]);\n`;
  const user = userOf('server.cjs', prelude + SERVERS['server.cjs'].replace(/^#!/, '//'));
  await user.run('test ./ids.ts --on sim -t 0.2 --nemesis none --no-report');
  expect(user.read('runs/latest/logs/n1.log')).toContain('(n) => { if (n) return 2 * n; } 4 :2:42');
});

it('a soak has code coverage after a debug command in the same process', async () => {
  const user = userOf('server.cjs');
  const { run } = await user.runJson('test ./ids.ts --on sim -t 2 --rate 10 --recovery 1 -s 1 --no-report');
  expect((await user.run(`debug ${run} --at 1 --disk disks`)).exitCode).toBe(0);
  const { coverage } = await user.runJson(`${SOAK} --seeds 1`);
  expect(coverage.functions.total).toBeGreaterThan(0);
});
