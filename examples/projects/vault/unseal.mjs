// Runs beside Vault. It initializes a new server, and unseals it after every start.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** Repeats the request until it succeeds, because the server may still be starting. */
async function put(path, body, token = '') {
  for (;;) {
    const request = { method: 'PUT', body: JSON.stringify(body), headers: { 'x-vault-token': token } };
    const response = await fetch(`http://${process.argv[2]}/v1/${path}`, request).catch(() => null);
    if (response?.ok) return JSON.parse((await response.text()) || '{}');
    await sleep(300);
  }
}

const isNew = !existsSync('keys.json');
if (isNew) {
  const secrets = await put('sys/init', { secret_shares: 1, secret_threshold: 1 });
  writeFileSync('keys.json', JSON.stringify(secrets), { flush: true });
}
const { keys, root_token: root } = JSON.parse(readFileSync('keys.json', 'utf8'));
await put('sys/unseal', { key: keys[0] });
if (isNew) {
  await put('sys/mounts/kv', { type: 'kv-v2' }, root);
  await put('auth/token/create', { id: 'test-token' }, root);
}
setInterval(() => {}, 1e9); // If a sidecar exits, its node stops.
