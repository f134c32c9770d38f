/**
 * Runs in a pod of the image `control`, as the clients of the database `db`. Each line of standard input is
 * an operation of the client that it names, and each line of standard output is a completion.
 */
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';

const load = (name) => import(`/opt/faultline/dist/targets/${name}.js`);
const { envFor } = await load('operator/kubernetes/pod-env');
const { onCrash } = await load('operator/kubernetes/pod-process');
const { clientEnv, toSlots } = await load('operator/pod-network');
const { keyValueClient } = await load('raft/clients/key-value');

function connect() {
  const env = envFor('db', { id: `client@${randomUUID()}`, onLog: () => {}, onCrash });
  const client = keyValueClient(clientEnv(env, 'db', { id: env.id }), env.nodes[0]);
  env.attach({
    onMessage: (_, sent) => sent.kind === 'pod' && client.onMessage(...toSlots(sent, env.nodes)),
  });
  return (op, done) => env.enter(() => client.invoke(op, done));
}

const clients = new Map();
for await (const line of createInterface({ input: process.stdin })) {
  const { client, op } = JSON.parse(line);
  if (!clients.has(client)) clients.set(client, connect());
  clients.get(client)(op, (completion) => console.log(JSON.stringify({ client, completion })));
}
process.exit();
