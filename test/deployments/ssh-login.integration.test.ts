/** Logging in to a real sshd on loopback: the SSH configuration, key formats, certificates and agents. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { resolveHost } from '../../src/deployments/ssh/config.ts';
import { Connection, type ConnectOptions } from '../../src/deployments/ssh/connection.ts';
import { parseHostName } from '../../src/deployments/ssh/host-name.ts';
import { titled } from '../titled.ts';
import { until } from './echo-cluster.ts';

const SSHD = '/usr/sbin/sshd';
const USER = os.userInfo().username;
const KEY_TYPES = ['ed25519', 'ecdsa', 'rsa'];

const obstacle = existsSync(SSHD) ? undefined : `there is no ${SSHD}`;

describe.skipIf(obstacle)(titled('SSH login', obstacle), () => {
  let dir: string;
  let port: number;
  const children: ChildProcess[] = [];
  const at = (name: string) => path.join(dir, name);

  function keyPair(name: string, type = 'ed25519', passphrase = ''): string {
    const size = type === 'rsa' ? ['-b', '2048'] : [];
    execFileSync('ssh-keygen', ['-q', '-t', type, ...size, '-N', passphrase, '-C', '', '-f', at(name)]);
    return at(name);
  }

  function authorize(key: string): string {
    appendFileSync(at('authorized'), readFileSync(`${key}.pub`));
    return key;
  }

  /** The key itself is not authorized, so only its certificate can log in. */
  function certify(key: string, principal = USER): string {
    execFileSync('ssh-keygen', ['-q', '-s', at('ca'), '-I', 'test', '-n', principal, `${key}.pub`]);
    return key;
  }

  async function agentWith(name: string, ...keys: string[]): Promise<string> {
    children.push(spawn('ssh-agent', ['-D', '-a', at(name)], { stdio: 'ignore' }));
    await until(() => existsSync(at(name)));
    execFileSync('ssh-add', ['-q', ...keys], { env: { ...process.env, SSH_AUTH_SOCK: at(name) } });
    return at(name);
  }

  /** The given lines come first, so they override the defaults. */
  function configure(...lines: string[]): void {
    const defaults = ['Host *', 'HostName 127.0.0.1', `Port ${port}`, `User ${USER}`];
    const files = [`UserKnownHostsFile ${at('known')}`, `IdentityFile ${at('missing')}`];
    writeFileSync(at('config'), [...lines, ...defaults, ...files, ''].join('\n'));
  }

  async function login(options: ConnectOptions = {}): Promise<Connection> {
    const connection = await Connection.open(parseHostName('db'), options);
    const { stdout } = await connection.run(['id', '-un']).finally(() => connection.close());
    expect(stdout.trim().split('\n').at(-1)).toBe(USER);
    return connection;
  }

  beforeAll(async () => {
    dir = mkdtempSync(path.join(os.tmpdir(), 'faultline-login-'));
    const probe = createServer().listen(0, '127.0.0.1');
    await once(probe, 'listening');
    ({ port } = probe.address() as AddressInfo);
    await once(probe.close(), 'close');
    for (const name of ['host', 'ca']) keyPair(name);
    authorize(keyPair('user'));
    // Without a port, although sshd does not listen on 22.
    writeFileSync(at('known'), `127.0.0.1,alias ${readFileSync(at('host.pub'), 'utf8')}`);
    const config = [
      ...[`ListenAddress 127.0.0.1:${port}`, `HostKey ${at('host')}`, 'PidFile none', 'StrictModes no'],
      ...[`AuthorizedKeysFile ${at('authorized')}`, `TrustedUserCAKeys ${at('ca.pub')}`, 'MaxAuthTries 3'],
      // An empty home has no shell startup files, which can be slow.
      ...['PasswordAuthentication no', 'KbdInteractiveAuthentication no', `SetEnv HOME=${dir}`],
    ];
    writeFileSync(at('sshd_config'), `${config.join('\n')}\n`);
    if (process.getuid!() === 0) mkdirSync('/run/sshd', { recursive: true });
    children.push(spawn(SSHD, ['-D', '-f', at('sshd_config'), '-E', at('log')], { stdio: 'ignore' }));
    await until(() => existsSync(at('log')) && readFileSync(at('log'), 'utf8').includes('Server listening'));
  });

  beforeEach(() => {
    vi.stubEnv('FAULTLINE_SSH_CONFIG', at('config'));
    for (const name of ['SSH_AUTH_SOCK', 'FAULTLINE_SSH_PASSWORD', 'FAULTLINE_SSH_PASSPHRASE'])
      vi.stubEnv(name, undefined);
    configure();
  });

  afterEach(() => {
    vi.unstubAllEnvs();
  });

  afterAll(() => {
    for (const child of children) child.kill();
    rmSync(dir, { recursive: true });
  });

  describe('configuration', () => {
    it('supplies the address, port, user and key of an alias', async () => {
      writeFileSync(at('db.key'), readFileSync(at('user')));
      configure('Host db', `IdentityFile ${dir}/%n.key`);
      expect((await login()).reachedAt).toBe('127.0.0.1');
    });

    it('is overridden by the name and by --username; the default user is root', async () => {
      writeFileSync(at('config'), 'Host db\nUser alice\nPort 2200\n');
      const resolve = (name: string, username?: string) => resolveHost(parseHostName(name), username);
      expect(await resolve('db')).toMatchObject({ user: 'alice', port: 2200 });
      expect(await resolve('db:22', 'bob')).toMatchObject({ user: 'bob', port: 22 });
      expect(await resolve('carol@db', 'bob')).toMatchObject({ user: 'carol' });
      expect(await resolve('other')).toMatchObject({ user: 'root', hostname: 'other', port: 22 });
    });

    it('falls back to the defaults of OpenSSH without an ssh command', async () => {
      vi.stubEnv('FAULTLINE_SSH_CONFIG', undefined);
      vi.stubEnv('PATH', dir);
      const config = await resolveHost(parseHostName('db:2200'));
      expect(config).toMatchObject({ user: 'root', hostname: 'db', port: 2200 });
      expect(config.identityFiles).toContain(path.join(os.homedir(), '.ssh/id_ed25519'));
      expect(config.knownHostsFiles).toContain(path.join(os.homedir(), '.ssh/known_hosts'));
    });

    it('is reported with file and line if it is invalid', async () => {
      configure('Nonsense yes');
      await expect(login()).rejects.toThrow(/config: line 1: Bad configuration option: nonsense/);
    });

    it('never substitutes an unsafe user name into a command', async () => {
      configure('ProxyCommand echo %r');
      const { proxy } = await resolveHost(parseHostName('db'), 'two words');
      expect(proxy).toEqual(['sh', '-c', 'exec echo %r']);
    });

    it.each([
      ['ProxyJump', () => 'ProxyJump gate'],
      ['ProxyJump with two hops', () => `ProxyJump gate,${USER}@gate2:${port}`],
      ['ProxyCommand', () => `ProxyCommand ssh -F ${at('config')} -W %h:%p gate`],
    ])('%s carries the connection', async (_, line) => {
      configure(`IdentityFile ${at('user')}`, 'Host db', line());
      expect((await login()).reachedAt).toBeUndefined();
    });

    it('reports the error of a failing proxy command', async () => {
      configure("ProxyCommand sh -c 'echo token expired >&2; exit 1'");
      await expect(login()).rejects.toThrow('the proxy command failed: token expired');
    });

    it('decides how host keys are looked up and checked', async () => {
      const key = `IdentityFile ${at('user')}`;
      configure(key, 'HostKeyAlias alias');
      await login();
      configure(key, 'HostKeyAlias other');
      await expect(login()).rejects.toThrow(/host key of other is not known .*"ssh db"/);
      configure(key, 'HostKeyAlias other', 'StrictHostKeyChecking no');
      await login();
      await expect(login({ knownHosts: at('known') })).rejects.toThrow('is not known');
    });
  });

  describe('PKCS#8 keys', () => {
    it.each([
      ['rsa', '2048'],
      ['ecdsa', '256'],
      ['ecdsa', '384'],
      ['ecdsa', '521'],
    ])('%s-%s', async (type, bits) => {
      const key = at(`pkcs8-${type}-${bits}`);
      execFileSync('ssh-keygen', ['-q', '-t', type, '-b', bits, '-m', 'PKCS8', '-N', '', '-f', key]);
      expect(readFileSync(key, 'utf8')).toContain('BEGIN PRIVATE KEY');
      await login({ privateKey: authorize(key) });
    });

    it('an encrypted Ed25519 key needs its passphrase', async () => {
      const { privateKey, publicKey } = generateKeyPairSync('ed25519');
      const pem = privateKey.export({
        type: 'pkcs8',
        format: 'pem',
        cipher: 'aes-128-cbc',
        passphrase: 'secret',
      });
      writeFileSync(at('pkcs8-ed25519'), pem);
      const point = Buffer.from(publicKey.export({ format: 'jwk' }).x!, 'base64url');
      const blob = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0\x20'), point]);
      appendFileSync(at('authorized'), `ssh-ed25519 ${blob.toString('base64')}\n`);
      await expect(login({ privateKey: at('pkcs8-ed25519') })).rejects.toThrow(
        'set FAULTLINE_SSH_PASSPHRASE',
      );
      vi.stubEnv('FAULTLINE_SSH_PASSPHRASE', 'secret');
      await login({ privateKey: at('pkcs8-ed25519') });
    });
  });

  describe('user certificates', () => {
    it.each(KEY_TYPES)('%s, next to its key', async (type) => {
      const privateKey = keyPair(`certified-${type}`, type);
      await expect(login({ privateKey })).rejects.toThrow('rejected the login');
      await login({ privateKey: certify(privateKey) });
    });

    it.each(KEY_TYPES)('%s, only in the agent', async (type) => {
      const key = certify(keyPair(`agent-${type}`, type));
      vi.stubEnv('SSH_AUTH_SOCK', await agentWith(`${type}.sock`, key));
      await login();
    });

    it('from CertificateFile, with the key in IdentityAgent', async () => {
      const key = keyPair('split');
      const agent = await agentWith('split.sock', key);
      configure(`IdentityAgent ${agent}`, `CertificateFile ${certify(key)}-cert.pub`);
      await login();
    });

    it('one for another user is rejected, and the plain key is tried next', async () => {
      const privateKey = certify(keyPair('other-principal'), 'somebody-else');
      await expect(login({ privateKey })).rejects.toThrow(/with the certificate .*-cert\.pub, or the key/);
      await login({ privateKey: authorize(privateKey) });
    });
  });

  it("IdentitiesOnly selects one of the agent's keys, so that MaxAuthTries is not exceeded", async () => {
    const wrong = ['a', 'b', 'c'].map((name) => keyPair(name));
    vi.stubEnv('SSH_AUTH_SOCK', await agentWith('many.sock', ...wrong, at('user')));
    await expect(login()).rejects.toThrow('Too many authentication failures');
    configure(`IdentityFile ${at('user.pub')}`, 'IdentitiesOnly yes');
    await login();
  });
});
