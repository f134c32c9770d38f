/** Maelstrom nodes and client programs in Go and Rust, and a real `node` as a client, in the simulator. */
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { MAELSTROM, needing, Project } from './project.ts';

const user = new Project();
const build = (program, ...args) => execa(program, args, { cwd: user.dir });

const go = needing('Go', ['go']);
describe(go.title, go, () => {
  it('a node that retries an indeterminate cas fails and shrinks, and the fixed one passes', async () => {
    await build('go', 'build', '-o', 'fixed', 'counter.go');
    await build('go', 'build', '-o', 'faulty', '-ldflags', '-X main.bug=yes', 'counter.go');
    const slow = '-w g-counter --latency 60 --latency-dist exponential --time-limit 10 --rate 10';
    expect((await user.runJson(`${MAELSTROM} ${slow} --bin fixed`)).valid).toBe(true);
    await user.expectReplay(await user.runJson(`${MAELSTROM} ${slow} --bin faulty`));
    const { stdout } = await user.run('shrink store/latest --jobs 1 --no-report');
    expect(stdout).toMatch(/wrong-sum[\s\S]*Shrunk to 0 faults, \d operations/);
  });

  it('a client works', async () => {
    await build('go', 'build', '-o', 'go-client', 'client.go');
    await user.expectClientToWork({ command: ['./go-client'] });
  });
});

const rust = needing('Rust', ['rustc']);
describe(rust.title, rust, () => {
  it('a node passes under partitions, and replays', async () => {
    await build('rustc', '-o', 'rust-node', 'rust/main.rs');
    const result = await user.runJson(`${MAELSTROM} -w broadcast --bin rust-node --nemesis partition`);
    expect(result.valid).toBe(true);
    await user.expectReplay(result);
  });

  it('a client works', async () => {
    await build('rustc', '--edition', '2021', '-o', 'rust-client', 'client.rs');
    await user.expectClientToWork({ command: ['./rust-client'] });
  });
});

const node = needing('a real node', []);
describe(node.title, node, () => {
  it('works as a client', () =>
    user.expectClientToWork({ command: ['node', 'client.mjs'], runtime: 'native' }));
});
