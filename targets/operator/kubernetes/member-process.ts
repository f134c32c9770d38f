/**
 * Entry point of a member on real Kubernetes: `member-process.js NAME BOOTSTRAP_VOTER …`. `podFor` defines
 * its pod.
 */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { POD } from '../controller/manifests.ts';
import { parsedKeys } from '../keys.ts';
import { MemberProgram } from '../member-program.ts';
import { databaseOfMember, memberName, reportCondition, slotOf } from '../members.ts';
import { loadApi } from './load-api.ts';
import { ADDRESS_SLOTS, envFor } from './pod-env.ts';
import { onCrash, onLog, onTerminate } from './pod-process.ts';

const TICK_MS = 250;

async function main([name = '', ...founders]: readonly string[]): Promise<void> {
  process.on('SIGTERM', onTerminate);
  const database = databaseOfMember(name);
  const env = envFor(database, {
    id: memberName(database, slotOf(name, ADDRESS_SLOTS)),
    dataDirectory: POD.data,
    onLog,
    onCrash,
  });
  const { KubernetesApi, kubeconfigOf } = await loadApi();
  const api = new KubernetesApi(kubeconfigOf(), (fn) => env.enter(fn));
  const readKeys = () => parsedKeys(readFileSync(`${POD.keys}/keys`, 'utf8'));
  let keys = readKeys();
  await env.listen({ host: '0.0.0.0', port: POD.port });
  const member = new MemberProgram(env, { name, founders, keys: () => keys });
  env.attach({
    onMessage: (_, message) => message.kind === 'pod' && member.onMessage(message),
    onTurnEnd: () => member.endTurn(),
  });
  const tick = (reported: string | undefined) => {
    keys = readKeys();
    const condition = reportCondition(member.report());
    const next = (isReported: boolean) =>
      env.after(TICK_MS, () => tick(isReported ? condition.message : undefined));
    if (condition.message === reported) next(true);
    else api.report(name, condition, ({ kind }) => next(kind === 'object'));
  };
  tick(undefined);
  createServer(({ url }, response) =>
    response.writeHead(url === '/alive' || member.isReady ? 200 : 503).end(),
  ).listen(POD.probePort);
  process.on('SIGTERM', () => member.resign(onTerminate)).off('SIGTERM', onTerminate);
}

main(process.argv.slice(2)).catch(onCrash);
