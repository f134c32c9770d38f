/** Entries of known_hosts as OpenSSH reads them; the hashed ones were written by "ssh-keygen -H". */
import { describe, expect, it } from 'vitest';
import { hostKeyAlgorithms, hostKeyError } from './host-key.ts';
import { parseHostName } from './host-name.ts';
import { KnownHosts } from './known-hosts.ts';

const ED25519 = 'AAAAC3NzaC1lZDI1NTE5AAAAIAlrLDBmqVkQYD2rfxrNwfmjgQ3xWylcGIekCMALjQ22';
const ECDSA = [
  'AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBDoTbXmZPMXs9RTPNQNTE4lKXFeB',
  'g1LasIDYW7wPsfZhQydYlvNkPE6phcFvJiXho7P4I48B8P7uM1ymQLD7DX0=',
].join('');
const OTHER = Buffer.from(ED25519, 'base64').fill(7, 40).toString('base64');

const HASHED = {
  'example.org': '|1|+QDvwiCcTWOS4U0AtaD2bB64MoM=|hrKq0Mx3MrrpIqxZ5GqsvQag6IM=',
  '[10.0.0.7]:2222': '|1|p+GP/OGzeqmnA1CWMc6tYlbm+mA=|zDhAj2LJu0Ki0QLjdOblRw+e+8g=',
};

function check(line: string, name: string, key = ED25519) {
  const { host, port = 22 } = parseHostName(name);
  return new KnownHosts({ hosts: line }).check(host, port, Buffer.from(key, 'base64'));
}

describe('the key of a host', () => {
  it.each([
    ['example.org', 'example.org'],
    ['example.org', 'Example.ORG'],
    ['other,example.org', 'example.org'],
    ['example.org', 'example.org:2222'],
    [HASHED['example.org'], 'example.org:2222'],
    ['*.example.org', 'n1.example.org'],
    ['10.0.0.?', '10.0.0.7'],
    ['[10.0.0.7]:2222', '10.0.0.7:2222'],
    [HASHED['example.org'], 'example.org'],
    [HASHED['[10.0.0.7]:2222'], '10.0.0.7:2222'],
  ])('%s covers %s', (names, place) => {
    expect(check(`${names} ssh-ed25519 ${ED25519} a comment`, place)).toEqual({ state: 'known' });
  });

  it.each([
    ['[example.org]:2200', 'example.org:2222'],
    ['[10.0.0.7]:2222', '10.0.0.7'],
    ['*.example.org,!n1.example.org', 'n1.example.org'],
    ['examplexorg', 'example.org'],
    ['#example.org', 'example.org'],
    [HASHED['example.org'], 'example.com'],
  ])('%s does not cover %s', (names, place) => {
    expect(check(`${names} ssh-ed25519 ${ED25519}`, place)).toEqual({ state: 'unknown' });
  });

  it('has changed if a different key of its type is expected', () => {
    const line = `# hosts\nexample.org ssh-ed25519 ${OTHER}`;
    expect(check(line, 'example.org')).toEqual({ state: 'changed', where: 'hosts, line 2' });
  });

  it('is compared with the entry for its port before the entry without one', () => {
    const lines = `a ssh-ed25519 ${ED25519}\n[a]:2222 ssh-ed25519 ${OTHER}`;
    expect(check(lines, 'a:2222')).toEqual({ state: 'changed', where: 'hosts, line 2' });
    expect(check(`a ssh-ed25519 ${OTHER}`, 'a:2222')).toEqual({ state: 'unknown' });
    expect(check(`a ssh-ed25519 ${ED25519}\n@revoked a ssh-ed25519 ${ED25519}`, 'a:2222').state).toBe(
      'revoked',
    );
  });

  it('may be one of several', () => {
    const lines = `a ssh-ed25519 ${OTHER}\na ssh-ed25519 ${ED25519}\na ecdsa-sha2-nistp256 ${ECDSA}`;
    expect(check(lines, 'a')).toEqual({ state: 'known' });
    expect(check(lines, 'a', ECDSA)).toEqual({ state: 'known' });
  });

  it('is not trusted once revoked, whatever other entries exist', () => {
    const lines = `a ssh-ed25519 ${ED25519}\n@revoked * ssh-ed25519 ${ED25519}`;
    expect(check(lines, 'a')).toEqual({ state: 'revoked', where: 'hosts, line 2' });
  });

  it('is not trusted through a certificate authority, since certificates are not read', () => {
    const line = `@cert-authority *.example.org ssh-ed25519 ${OTHER}`;
    expect(check(line, 'n1.example.org')).toEqual({ state: 'certified', where: 'hosts, line 1' });
  });
});

function policy(name: string, known: KnownHosts | null) {
  const { host, port = 22 } = parseHostName(name);
  return { host, port, known, sshArgs: host };
}

it('a host is asked for the key type under which it is known', () => {
  const known = new KnownHosts({ hosts: `a ecdsa-sha2-nistp256 ${ECDSA}` });
  expect(hostKeyAlgorithms(policy('a', known))[0]).toBe('ecdsa-sha2-nistp256');
  expect(hostKeyAlgorithms(policy('b', known))[0]).toBe('ssh-ed25519');
});

it.each([
  ['a', /^the host key of a is not known \(ssh-ed25519 SHA256:.*"ssh a".*--no-strict-host-key-checking$/],
  ['b:2222', /^the host key of b has changed .*hosts, line 1.*"ssh-keygen -R '\[b\]:2222'"/],
])('the rejection of %s includes advice', (place, message) => {
  const known = new KnownHosts({ hosts: `[b]:2222 ssh-ed25519 ${OTHER}` });
  const key = Buffer.from(ED25519, 'base64');
  expect(hostKeyError(policy(place, known), key)?.message).toMatch(message);
  expect(hostKeyError(policy(place, null), key)).toBeNull();
});

it.each([
  ['a', { host: 'a' }],
  ['root@10.0.0.1:2222=192.168.0.1', { user: 'root', host: '10.0.0.1', port: 2222, address: '192.168.0.1' }],
  ['[fe80::1]:2222', { host: 'fe80::1', port: 2222 }],
])('the host %s is parsed', (text, name) => expect(parseHostName(text)).toEqual({ text, ...name }));

it.each([
  '',
  '-oProxyCommand=id',
  'a b',
  "a'",
  '$(id)',
  'a;id',
  'a:0',
  'a:b',
  'a@',
  '$(id)@a',
  'a=b',
  'a\nb',
])('the host %j is rejected', (text) =>
  expect(() => parseHostName(text)).toThrow(/is not a valid host; write/),
);
