/**
 * What remains of interception in containers after SIGKILL of the control process. The containers then end,
 * so the test keeps one node's network namespace alive with a server, and reaches it over a link of its own.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { User } from '../cli/user.ts';
import { CAN_RUN, historyText, IDLE, leftovers, RUN_MS_MAX, start, title } from '../compose/compose-user.ts';
import { until } from './echo-cluster.ts';

const [SERVER, CLIENT, PORT] = ['192.0.2.1', '192.0.2.2', 7451];
const POLL_MS = 200;
const FILES = {
  'compose.yaml': JSON.stringify({ services: { n1: IDLE } }),
  'target.mjs': `export default {
    name: 'idle',
    summary: 'accepts connections',
    nodeCount: 1,
    ports: [${PORT}],
    command: ({ host }) => ({
      run: ['node', '-e', 'http.createServer().listen(${PORT}, process.argv[1])', host],
    }),
    clients: { register: () => ({ invoke: async ({ value }) => ({ type: 'ok', value }) }) },
  };`,
  'faults.yaml': '- { at: 0, for: 200, fault: proxy, from: clients, to: n1, mode: close }',
};

const output = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: 'utf8' });
const outputIn = (pid: number, script: string): string =>
  output('nsenter', '-t', `${pid}`, '-n', 'bash', '-ec', script);

/** The engine has rules for each of its bridges. A rule that outlives its bridge counts. */
function hostRules(): string[] {
  const isOfBridge = (rule: string) => existsSync(`/sys/class/net/${/ -[io] (\S+)/.exec(rule)?.[1]}/bridge`);
  return output('iptables-save')
    .split('\n')
    .filter((line) => /FAULTLINE|NFQUEUE/.test(line) || (line.startsWith('-') && !isOfBridge(line)));
}

/** Resolves to the id of the process, once it has printed something. */
async function startProcess(program: string, ...args: string[]): Promise<number> {
  const child = spawn(program, args);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  return child.pid!;
}

test.runIf(CAN_RUN).each([
  ['docker', './target.mjs'],
  ['compose', 'compose.yaml'],
])(
  title("on %s, traffic flows after SIGKILL in an outage, and the host's rules never change"),
  async (on, target) => {
    const [user, before] = [new User(FILES), hostRules()];
    const run = start(user, `test ${target} --on ${on} -t 200 --rate 1 --schedule faults.yaml --seed 1`);
    onTestFinished(() => void run.kill('SIGKILL'));
    await Promise.race([
      until(() => /"start-proxy-outage".*"effect"/.test(historyText(user)), POLL_MS),
      run.then(({ stdout, stderr }) => expect.unreachable(stdout + stderr)),
    ]);
    const container = (await leftovers(user)).find((name) => name.endsWith('-n1'))!;
    const node = Number(output('docker', 'inspect', '-f', '{{.State.Pid}}', container));
    const client = await startProcess('unshare', '-n', 'sh', '-c', 'echo && exec cat');
    outputIn(node, `ip link add probe type veth peer name probe netns ${client}`);
    outputIn(node, `ip address add ${SERVER}/30 dev probe; ip link set probe up`);
    outputIn(client, `ip address add ${CLIENT}/30 dev probe; ip link set probe up`);
    const program = `net.createServer((socket) => socket.end('served'))
      .listen(${PORT}, '${SERVER}', console.log)`;
    const server = await startProcess('nsenter', '-t', `${node}`, '-n', process.execPath, '-e', program);
    const reply = () => outputIn(client, `timeout 60 bash -c 'cat </dev/tcp/${SERVER}/${PORT}'`);
    const queues = () => readFileSync(`/proc/${server}/net/netfilter/nfnetlink_queue`, 'utf8');
    expect(reply()).toBe('');
    expect(queues()).not.toBe('');
    expect(hostRules()).toEqual(before);

    run.kill('SIGKILL');
    await expect.poll(queues).toBe('');
    expect(reply()).toBe('served');
    await until(async () => (await leftovers(user)).length === 0, POLL_MS);
    expect(hostRules()).toEqual(before);
  },
  RUN_MS_MAX,
);
