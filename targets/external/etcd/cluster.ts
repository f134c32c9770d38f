/** The cluster's declaration. All steps use the JSON gateway, so that the target needs no etcdctl. */
import type { ServerTarget } from '../../../src/index.ts';
import { CLIENT_PORT, PEER_PORT } from './api.ts';

const PEER_URL = `http://{host}:${PEER_PORT}`;

function post(path: string, json: object = {}): { request: string; port: number; json: object } {
  return { request: `POST /v3/${path}`, port: CLIENT_PORT, json };
}

const STATUS = post('maintenance/status');
const MEMBERS = { ...post('cluster/member/list'), on: 'leader' } as const;

export const CLUSTER: NonNullable<ServerTarget['cluster']> = {
  leader: { ...STATUS, matches: '"member_id":"(\\d+)".*"leader":"\\1"' },
  isMember: { ...MEMBERS, contains: PEER_URL },
  leave: [
    // A member has no name until it has started, so its URL identifies it.
    { ...MEMBERS, matches: `"ID":"(?<member>\\d+)"[^[]*\\["${PEER_URL}"` },
    { ...post('cluster/member/remove', { ID: '{member}' }), on: 'leader' },
  ],
  beforeJoin: { ...post('cluster/member/add', { peerURLs: [PEER_URL] }), on: 'leader' },
  // etcd never accepts the id of a removed member again.
  rejoinWith: 'empty-disk',
  maintenance: {
    defrag: post('maintenance/defragment'),
    compact: [
      { ...STATUS, matches: '"revision":"(?<revision>\\d+)"' },
      post('kv/compaction', { revision: '{revision}', physical: true }),
    ],
    'move-leader': [
      { ...STATUS, matches: '"member_id":"(?<member>\\d+)"' },
      { ...post('maintenance/transfer-leadership', { targetID: '{member}' }), on: 'leader' },
    ],
  },
};
