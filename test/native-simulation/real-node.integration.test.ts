/** A Node service with features that the Node runtime lacks runs as a real `node`. */
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { needing, Project } from './project.ts';

const FEATURES = ['addon', 'worker', 'child', 'tls', 'http2'];
const TARGET = `
import server from './my-server.ts';
export default {
  ...server,
  settings: {
    features: { doc: 'What responses pass through', default: 'addon' },
    runtime: { doc: 'In the simulator', default: 'node', choices: ['node', 'unset'] },
  },
  command: ({ installFolder, settings }) => ({
    run: [${JSON.stringify(process.execPath)}, installFolder + '/server.cjs', settings.features.replaceAll('+', ',')],
    nativeFallback: settings.runtime === 'unset' ? undefined : false,
  }),
};`;
const TEST = 'test ./service.ts --on sim -t 1 --recovery 0.5 --rate 10 --seed 1 --no-report';

const { title, ...options } = needing('a Node service', ['openssl']);

describe(title, options, () => {
  const user = new Project();
  beforeAll(() => {
    cpSync(new URL('../fixtures/real-node', import.meta.url), user.dir, { recursive: true });
    user.write('service.ts', TARGET);
    execFileSync('sh', ['-c', 'cc -shared -fPIC -o addon.node addon.c && sh certificate.sh'], {
      cwd: user.dir,
      stdio: 'pipe',
    });
  });

  it.each(FEATURES)('with %s is rejected by the Node runtime, which names the option', async (feature) => {
    const { exitCode, stderr } = await user.run(`${TEST} --set features=${feature}`);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('"nativeFallback: false"')]);
  });

  it('with a client that needs HTTP/2 is rejected, which names client programs', async () => {
    const client = "async () => (await import('node:http2')).connect('http://n1')";
    user.write(
      'h2.ts',
      `import s from './my-server.ts'; export default { ...s, clients: { register: ${client} } };`,
    );
    const { exitCode, stderr } = await user.run(TEST.replace('service.ts', 'h2.ts'));
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('make the client a program')]);
  });

  it('with all these features runs natively by itself, and replays', async () => {
    const result = await user.runJson(`${TEST} --set features=${FEATURES.join('+')},runtime=unset`);
    expect(result, JSON.stringify(result)).toMatchObject({ valid: true, counts: { info: 0 } });
    await user.expectReplay(result);
  });
});
