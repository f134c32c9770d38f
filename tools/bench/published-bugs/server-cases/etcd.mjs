// Starts etcd members on loopback, and calls their JSON gateway.
import { freePort, start, until } from './prove.mjs';

const encoded = (text) => Buffer.from(text).toString('base64');
const url = (port) => `http://127.0.0.1:${port}`;

class Member {
  async start() {
    this.process = start('etcd', this.args);
    await until(`${this.name} to serve`, () => this.call('kv/range', { key: encoded('ready') }));
  }

  post(route, ...messages) {
    const body = messages.map((message) => JSON.stringify(message)).join('\n');
    return fetch(`${url(this.port)}/v3/${route}`, { method: 'POST', body });
  }

  async call(route, body = {}) {
    const response = await this.post(route, body);
    if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
    return response.json();
  }

  /** Returns the revision of the change, as `delete` does. */
  async put(key, value) {
    return Number((await this.call('kv/put', { key: encoded(key), value: encoded(value) })).header.revision);
  }

  async delete(key) {
    return Number((await this.call('kv/deleterange', { key: encoded(key) })).header.revision);
  }

  /** A linearizable read. */
  async get(key) {
    const { kvs } = await this.call('kv/range', { key: encoded(key) });
    return kvs ? Buffer.from(kvs[0].value, 'base64').toString() : null;
  }

  /** Returns a list that grows with the events of the watch, such as `PUT 2` or `PROGRESS 2`. */
  async watch(key, revision, laterRequests = []) {
    const create = { create_request: { key: encoded(key), start_revision: revision } };
    const { body } = await this.post('watch', create, ...laterRequests);
    const events = [];
    let pending = '';
    function write(text) {
      const lines = (pending + text).split('\n');
      pending = lines.pop();
      for (const { result } of lines.map((line) => JSON.parse(line))) {
        if (result?.canceled) throw new Error(`the watch was canceled: ${JSON.stringify(result)}`);
        if (result && !result.created && !result.events) events.push(`PROGRESS ${result.header.revision}`);
        events.push(...(result?.events ?? []).map(({ type = 'PUT', kv }) => `${type} ${kv.mod_revision}`));
      }
    }
    body.pipeThrough(new TextDecoderStream()).pipeTo(new WritableStream({ write }));
    return events;
  }
}

/** Returns the members, with the leader first. `relay` gives the port at which a member's peers reach it. */
export async function startCluster(count, { flags = [], relay = ({ peerPort }) => peerPort } = {}) {
  const members = Array.from({ length: count }, () => new Member());
  for (const [index, member] of members.entries()) {
    Object.assign(member, { name: `n${index + 1}`, port: await freePort(), peerPort: await freePort() });
    member.peerUrl = url(await relay(member));
  }
  const peers = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
  for (const member of members) {
    member.args = [
      ...`--name ${member.name} --data-dir ${member.name} --initial-cluster ${peers}`.split(' '),
      ...['--listen-peer-urls', url(member.peerPort), '--initial-advertise-peer-urls', member.peerUrl],
      ...['--listen-client-urls', url(member.port), '--advertise-client-urls', url(member.port)],
      ...flags,
    ];
  }
  await Promise.all(members.map((member) => member.start()));
  for (const member of members) {
    const { header, leader } = await member.call('maintenance/status');
    Object.assign(member, { id: BigInt(header.member_id).toString(16), leads: header.member_id === leader });
  }
  return members.sort((a, b) => b.leads - a.leads);
}
