/** A MongoDB replica set. A set is an array in one document, so that one read concern covers all of it. */
import { createRequire } from 'node:module';
import type { Document, MongoClient, MongoClientOptions } from 'mongodb';
import type { AsyncClient, ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { BadInputError } from '../../../src/server-sdk.ts';
import { nodeAt } from '../shared/node-at.ts';

const PORT = 27017;
const REPLICA_SET = 'main';
const READ_CONCERNS = ['linearizable', 'majority', 'local'] as const;
/** By default, the journal preallocates 200 MB per node, which would be stored with every run. */
const SMALL_JOURNAL = '--wiredTigerEngineConfigString=log=(prealloc=false,file_max=10MB)';

/** The diagnostic files have counts of spin loops, which differ between two simulations of one run. */
const NO_DIAGNOSTICS = '--setParameter=diagnosticDataCollectionEnabled=false';

function command({ host }: ServerNode): ServerCommand {
  try {
    createRequire(import.meta.url).resolve('mongodb');
  } catch (error) {
    const message = 'the target mongodb needs the MongoDB driver: run "npm install --save-dev mongodb@6"';
    throw new BadInputError('not-installed', message, error);
  }
  const network = [`--bind_ip=${host}`, `--port=${PORT}`, '--nounixsocket'];
  const storage = ['--dbpath=.', '--wiredTigerCacheSizeGB=0.25', '--oplogSize=100', SMALL_JOURNAL];
  return { run: ['mongod', `--replSet=${REPLICA_SET}`, '--quiet', NO_DIAGNOSTICS, ...network, ...storage] };
}

async function connect(
  hosts: readonly { host: string }[],
  options: MongoClientOptions,
): Promise<MongoClient> {
  const { MongoClient } = await import('mongodb');
  const url = `mongodb://${hosts.map(({ host }) => `${host}:${PORT}`).join(',')}`;
  // Without retries, an operation that finds no primary was never sent.
  const limits = { retryWrites: false, retryReads: false, serverSelectionTimeoutMS: 2000 };
  return MongoClient.connect(url, { ...limits, heartbeatFrequencyMS: 1000, ...options });
}

async function admin(node: ServerNode, request: Document = { hello: 1 }): Promise<Document> {
  const client = await connect([node], { directConnection: true });
  const reply = client.db('admin').command(request);
  return reply.finally(() => client.close());
}

/** The first node has the highest priority, so that it is the primary when the load starts. */
async function setUp(nodes: readonly ServerNode[]): Promise<void> {
  const first = nodes[0]!;
  const members = nodes.map(({ host }, i) => ({ _id: i, host: `${host}:${PORT}`, priority: i ? 1 : 2 }));
  const settings = { electionTimeoutMillis: first.settings.electionTimeoutMs, heartbeatIntervalMillis: 500 };
  if ((await admin(first)).setName === undefined)
    await admin(first, { replSetInitiate: { _id: REPLICA_SET, members, settings } });
  const [primary, ...others] = await Promise.all(nodes.map((node) => admin(node)));
  if (!primary!.isWritablePrimary || !others.every((member) => member.secondary))
    throw new Error(`${first.id} is not the primary yet, or a member is still in initial sync`);
}

async function setClient({ nodes, settings }: ServerNode): Promise<AsyncClient> {
  const client = await connect(nodes, {
    replicaSet: REPLICA_SET,
    monitorCommands: true,
    writeConcern: { w: settings.writeConcern === 'majority' ? 'majority' : 1 },
    readConcernLevel: settings.readConcern as (typeof READ_CONCERNS)[number],
  });
  const sets = client.db('test').collection<{ _id: string; elements: number[] }>('sets');
  let host: string | undefined;
  client.on('commandStarted', ({ address }) => {
    host = address.slice(0, address.lastIndexOf(':'));
  });
  return {
    get servingNode() {
      return nodeAt({ nodes }, host);
    },
    async invoke({ f, key, value }) {
      const filter = { _id: String(key) };
      if (f === 'read')
        return { type: 'ok', value: (await sets.findOne(filter).catch(rethrow))?.elements ?? [] };
      const update = { $addToSet: { elements: value as number } };
      await sets.updateOne(filter, update, { upsert: true }).catch(rethrow);
      return { type: 'ok' };
    },
    close: () => client.close(true),
  };
}

/**
 * A selection error copies the code of the topology's last error, which would hide its name from `errors`.
 */
function rethrow(cause: unknown): never {
  if (!(cause instanceof Error) || cause.name !== 'MongoServerSelectionError') throw cause;
  throw Object.assign(new Error(cause.message, { cause }), { code: cause.name });
}

const mongodb: ServerTarget = {
  name: 'mongodb',
  summary: 'a MongoDB replica set; needs mongod and the npm package mongodb',
  nodeCount: 3,
  install: { programs: ['mongod'] },
  ports: [PORT],
  command,
  setUp,
  readyTimeoutS: 90,
  // mongod comes without a shell that could query it.
  cluster: { leader: { log: 'Transition to primary complete', until: '"oldState":"PRIMARY"' } },
  clients: { set: setClient },
  // NotWritablePrimary is not listed: a primary can also step down after it has applied the write.
  errors: { MongoServerSelectionError: 'unavailable' },
  settings: {
    writeConcern: { doc: 'who acknowledges a write', default: 'majority', choices: ['majority', 'primary'] },
    readConcern: { doc: 'read concern level', default: 'linearizable', choices: READ_CONCERNS },
    electionTimeoutMs: { doc: 'time without a heartbeat before an election', default: 3000, min: 1 },
  },
};

export default mongodb;
