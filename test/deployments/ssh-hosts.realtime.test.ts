/** Host problems are reported in one line before any fault, and hosts are restored however a run ends. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { healHosts } from '../../src/deployments/ssh.ts';
import type { Hosts } from '../../src/index.ts';
import { User } from '../cli/user.ts';
import { nightly } from '../tiers.ts';
import { titled } from '../titled.ts';
import { EchoCluster, NODES, until } from './echo-cluster.ts';
import { GUEST, SshHosts, sshOn, whyNoHosts } from './ssh-hosts.ts';

/** Each look at the hosts starts several programs. */
const POLL_MS = 500;

const reason = await whyNoHosts();
const here = reason === undefined ? await SshHosts.start(NODES, { bare: 'n3' }) : null;
afterAll(() => here?.close());

describe.runIf(here !== null)(titled('hosts over SSH', reason), () => {
  let hosts: Hosts;
  let n1: string;
  let n2: string;
  beforeAll(() => {
    ({ hosts } = here!);
    [n1, n2] = hosts.names as [string, string];
  });

  const refusals: readonly [string, () => Partial<Hosts>, RegExp][] = [
    [
      'a wrong key',
      () => ({ privateKey: here!.strangersKey }),
      /rejected the login as root with the key .*stranger; pass/,
    ],
    ['a key that is not there', () => ({ privateKey: '/nowhere/key' }), /--ssh-private-key: cannot read/],
    ['a changed host key', () => ({ knownHosts: here!.known({ [n1]: n2 }) }), /host key of .* has changed/],
    [
      'an unknown host key',
      () => ({ knownHosts: here!.known({ [n2]: null }) }),
      /host key of .* is not known/,
    ],
    ['a host with a closed port', () => ({ names: [n1, `${n2}:2`] }), /on port 2: connection refused/],
    ['a host that is not there', () => ({ names: ['no.host.invalid'] }), /the name does not resolve/],
    [
      'a user who is not root',
      () => ({ username: GUEST }),
      /need root on .*, and guest is not root: add --sudo/,
    ],
    ['a user who may not use sudo', () => ({ username: GUEST, sudo: true }), /guest cannot become root on/],
    ['a name that breaks out of a shell', () => ({ names: ["a'; true; '"] }), /is not a valid host/],
    ['one host under two names', () => ({ names: [n1, `${n2}=${n1}`] }), /are the same host/],
  ];

  it.each(refusals)('%s is refused in one sentence, and nothing has begun', async (_, wrong, sentence) => {
    const start = EchoCluster.start(sshOn({ ...hosts, ...wrong() }), ['net.partition']);
    await expect(start).rejects.toThrow(sentence);
    await expect(start).rejects.not.toThrow(/\n|\. /);
    expect(here!.leftovers()).toEqual([]);
  });

  it('get the missing programs installed and retain them, and may present any key if checking is off', async () => {
    const trusting = { ...hosts, knownHosts: here!.known({ [n1]: n2 }), trustAnyone: true };
    const echo = await EchoCluster.start(sshOn(trusting), []);
    await echo.hears('n3', 'n1');
    await echo.close();
    const kept = [expect.stringMatching(/^package-/), 'runs'];
    expect(here!.installed(n1).sort()).toEqual(kept);
    expect(here!.installed(hosts.names[2]!).sort()).toEqual([expect.stringMatching(/^node-v/), ...kept]);
  });

  nightly(() => {
    it('are reached through a jump host, and their nodes through a tunnel', async () => {
      const echo = await EchoCluster.start(sshOn({ ...hosts, jumpHost: `root@${n1}` }), ['net.partition']);
      await echo.hears('n1', 'n2');
      await echo.close();
      expect(here!.leftovers()).toEqual([]);
    });
  });

  /** A CLI run that is killed during a partition. */
  async function killedRun(before: () => void = () => {}): Promise<void> {
    const { names, privateKey, knownHosts } = hosts;
    const user = new User();
    const login = `--ssh-private-key ${privateKey} --known-hosts ${knownHosts}`;
    const run = user.start(
      `test raft --on ssh --nodes ${names} ${login} --nemesis partition,drop --nemesis-interval 1 --rate 20 -t 600`,
    );
    await until(() => here!.rules().some((line) => line.endsWith('-j DROP')), POLL_MS);
    before();
    run.kill('SIGKILL');
    await run;
  }

  it('are restored if the control process is killed during a partition', async () => {
    await killedRun();
    await until(() => here!.leftovers().length === 0, POLL_MS);
  });

  nightly(() => {
    it('are cleaned up later if the agents were killed too', async () => {
      await killedRun(() => here!.killAll());
      expect(here!.leftovers()).not.toEqual([]);
      expect(await healHosts(hosts)).toContainEqual(
        expect.stringMatching(/: ran "iptables .*-X FAULTLINE-\d+-cut-in"/),
      );
      expect(here!.leftovers()).toEqual([]);
    });
  });
});
