/** `explain` follows a value into the mapped file of a native program. */
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly } from '../tiers.ts';

const user = new InProcessUser({
  'target.yaml': `count: 1
run: /usr/bin/python3 {dir}/server.py
ports: [8080]
clients: { set: { check: false, http: { add: 'POST /{key}/{value}', read: 'GET /{key}' } } }
`,
  'server.py': `import mmap, os, socket
fd = os.open('table', os.O_RDWR | os.O_CREAT)
os.ftruncate(fd, 4096)
os.fsync(fd)
os.fsync(os.open('.', os.O_RDONLY))
table = mmap.mmap(fd, 4096)
listener = socket.create_server(('', 8080))
while True:
    client, _ = listener.accept()
    words = client.recv(4096).split()
    if words:
        _, *value = map(int, words[1][1:].split(b'/'))
        if value: table[table.find(bytes(1), 0)] = value[0] + 1
        body = str([byte - 1 for byte in table[:] if byte])
        client.sendall(f'HTTP/1.1 200 OK\\r\\nconnection: close\\r\\n\\r\\n{body}'.encode())
    client.close()
`,
  'power.yaml': '- { at: 1, fault: power, for: 0.1 }',
});

/** A power failure keeps an unsynced page in some seeds. */
async function runUntilFailure() {
  const test = 'test target.yaml --on sim --schedule power.yaml -t 2 -r 5 -c 1 --key-count 1 --recovery 2';
  let seed = 0;
  while ((await user.run(`${test} --no-report --seed ${seed}`)).exitCode !== 1)
    expect(seed++).toBeLessThan(20);
}

it('names the mapped file whose page a power failure has taken', async () => {
  await runUntilFailure();
  await user.runHere('explain latest', { jobMs: 1000, interruptMs: 4500 });
  const { copies } = JSON.parse(user.read('runs/latest/explanation.json'));
  expect(copies.lanes[0].held).toContainEqual(expect.objectContaining({ state: 'written', file: 'table' }));
  expect(copies.marks.map(({ kind }) => kind)).toEqual(['acknowledged', 'lost', 'bad-read']);
});

it('follows the value in the simulator although the run was a real one', async () => {
  await runUntilFailure();
  // The run claims to be a real one, whose reruns take longer than the budget.
  for (const [file, claims] of [
    ['runs/latest/scenario.json', { on: 'docker' }],
    ['runs/latest/result.json', { wallMs: 90_000 }],
  ])
    user.write(file, JSON.stringify({ ...JSON.parse(user.read(file)), ...claims }));
  const { stdout } = await user.runHere('explain latest --budget 30', { jobMs: 1000 });
  expect(stdout).toContain('The text below describes a simulated run with the same anomaly');
  expect(JSON.parse(user.read('runs/latest/explanation.json')).simulatedCopies.lanes).toHaveLength(1);
});

nightly(() => {
  it('advises a budget for the experiments only once the run is minimal, and that budget suffices', async () => {
    await runUntilFailure();
    const run = realpathSync(path.join(user.dir, 'runs/latest'));
    const explain = async (budget) =>
      (await user.runHere(`explain ${run} -j 1 --budget ${budget}`, { jobMs: 1000 })).stderr;
    expect(await explain('12s')).toContain('they get faster once shrinking has finished');
    await user.run(`shrink ${run} -j 1`);
    const [, budget] = /needs at least --budget (\w+)/.exec(await explain('20s'));
    expect(await explain(budget)).not.toContain('skipping the optional experiments');
    expect(JSON.parse(readFileSync(path.join(run, 'explanation.json'))).findings).not.toEqual([]);
  });
});
