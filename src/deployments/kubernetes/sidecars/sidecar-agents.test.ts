/** The bookkeeping of the agents, with fake pods. `test/kubernetes` tests the faults themselves. */
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CLIENTS } from '../../../core/cluster.ts';
import { NOTHING_SHAPED } from '../../../core/faults/shape-counts.ts';
import { RELAY_POD } from '../relay.ts';
import { SidecarAgents } from './sidecar-agents.ts';

const NO_COUNTS = { dropped: 0, shaped: NOTHING_SHAPED, responsesReset: 0, lookupsFailed: 0 };
const ANSWERS = {
  adopt: NO_COUNTS,
  restore: 1,
  shape: { via: ['nfqueue'], unsupported: [] },
  unshape: NOTHING_SHAPED,
  stopResets: 0,
  healDns: 0,
  kill: 7,
};
const A_TO_B = [{ from: 'a', to: 'b' }];
const FROM_A = [{ peer: 'a', direction: 'in' }];

class FakeAgent {
  readonly calls = [];
  /** These calls get no response until `respond`. */
  readonly held = new Set(['lastCounts']);
  readonly output = new PassThrough();
  readonly errors = new PassThrough();
  readonly input = new PassThrough().on('data', (line) => this.#onMessage(JSON.parse(line)));
  disconnect = () => {};
  readonly ended = new Promise((resolve) => {
    this.disconnect = () => resolve({ exitCode: 137, how: 'exit code 137' });
    this.input.on('end', this.disconnect);
  });

  last(name) {
    return this.calls.findLast(({ call }) => call === name);
  }

  respond(name, answer = ANSWERS[name] ?? null) {
    this.output.write(`${JSON.stringify({ id: this.last(name).id, answer })}\n`);
  }

  #onMessage(message) {
    if (message.call === undefined) return;
    this.calls.push(message);
    if (!this.held.has(message.call)) this.respond(message.call);
  }
}

let agents: SidecarAgents;
let pods: Map<string, object>;
let fakes: Map<string, FakeAgent>;
let failures: Error[];
let notify: () => void;

const after = (ms = 0) => vi.advanceTimersByTimeAsync(ms);
const agentOf = (pod: string) => fakes.get(pod)!;
const peersOf = (pod: string) => agentOf(pod).last('setPeers').argument;

function change(name: string, fields: object | undefined) {
  if (fields === undefined) pods.delete(name);
  else pods.set(name, { ...pods.get(name), ...fields });
  notify();
  return after();
}

function start(name: string, node: string | undefined, podIP: string) {
  const initContainers = node === undefined ? [] : [{ name: 'faultline', state: { running: {} } }];
  const containerStatuses = [{ containerID: name, state: { running: {} } }];
  const status = { podIP, initContainerStatuses: initContainers, containerStatuses };
  return change(name, { node, metadata: { name, uid: name }, spec: { initContainers }, status });
}

function terminate(name: string) {
  return change(name, { metadata: { name, uid: name, deletionTimestamp: 'now' } });
}

beforeEach(async () => {
  vi.useFakeTimers();
  [pods, fakes, failures] = [new Map(), new Map(), []];
  const watch = {
    get all() {
      return [...pods.values()];
    },
    onChange(listener) {
      notify = listener;
      return () => {};
    },
  };
  const exec = async ({ pod }) => {
    if (pod === 'unreachable') throw new Error('no route');
    return fakes.set(pod, new FakeAgent()).get(pod);
  };
  const podsOf = (node) => watch.all.filter((pod) => pod.node === node).reverse();
  agents = new SidecarAgents({
    namespace: { pods: watch, exec, signal: new AbortController().signal },
    spec: { needs: ['net.partition'], events: { onFailure: (error) => failures.push(error) } },
    placement: { nodes: ['a', 'b', 'c'], podsOf, onChange: () => () => {} },
  });
  await start(RELAY_POD, undefined, '10.0.0.9');
  await start('a-1', 'a', '10.0.0.1');
  await start('b-1', 'b', '10.0.0.2');
});

afterEach(async () => {
  await Promise.all([agents.close(), after(20_000)]);
  vi.useRealTimers();
  expect(failures).toEqual([]);
});

describe('a new pod', () => {
  it("gets its node's active faults, and not those that were healed", async () => {
    await agents.faults.net.cut(A_TO_B);
    await agents.faults.dns.fail(['b'], 'timeout');
    await agents.faults.net.shape(A_TO_B, { delayMs: 5 });
    await agents.faults.net.unshape();
    await start('b-2', 'b', '10.0.0.3');
    const { calls } = agentOf('b-2');
    expect(calls.map(({ call }) => call)).toEqual(['prepare', 'lastCounts', 'setPeers', 'adopt', 'release']);
    expect(calls[3].argument).toEqual({ cuts: FROM_A, shapes: [], responseResets: [], dns: 'timeout' });
    expect(peersOf('b-2')).toEqual({ a: ['10.0.0.1'], b: [], c: [], [CLIENTS]: ['10.0.0.9'] });
  });

  it('learns both addresses of a dual-stack peer', async () => {
    const podIPs = [{ ip: '10.0.0.1' }, { ip: 'fd00::1' }];
    await change('a-1', { status: { ...pods.get('a-1').status, podIPs } });
    expect(peersOf('b-1').a).toEqual(['10.0.0.1', 'fd00::1']);
  });

  it('gets a fault that began while its node had no pod', async () => {
    await agents.faults.net.cut([{ from: 'a', to: 'c' }]);
    expect(await agents.kill('c')).toBeNull();
    await start('c-1', 'c', '10.0.0.3');
    expect(agentOf('c-1').last('adopt').argument.cuts).toEqual(FROM_A);
  });

  it('starts only when the other agents know its address', async () => {
    agentOf('a-1').held.add('setPeers');
    await start('b-2', 'b', '10.0.0.3');
    expect(peersOf('a-1').b).toEqual(['10.0.0.2', '10.0.0.3']);
    expect(agentOf('b-2').last('release')).toBeUndefined();
    agentOf('a-1').respond('setPeers');
    await after();
    expect(agentOf('b-2').last('release')).toBeDefined();
  });

  it('takes the address of a pod that the watch still shows', async () => {
    await terminate('b-1');
    await start('c-1', 'c', '10.0.0.2');
    expect(peersOf('a-1')).toMatchObject({ b: [], c: ['10.0.0.2'] });
  });
});

it('a pod that moves to another node exchanges its faults', async () => {
  await agents.faults.net.cut(A_TO_B);
  await change('b-1', { node: 'c' });
  expect(agentOf('b-1').last('adopt').argument.cuts).toEqual([]);
  expect(peersOf('a-1')).toMatchObject({ b: [], c: ['10.0.0.2'] });
});

it('a killed pod runs no test command until its containers are new', async () => {
  expect(await agents.kill('a')).toBe(7);
  expect(agents.commands.isUp('a')).toBe(false);
  const containerStatuses = [{ containerID: 'new', state: { running: {} } }];
  await change('a-1', { status: { ...pods.get('a-1').status, containerStatuses } });
  expect(agents.commands.isUp('a')).toBe(true);
});

describe('a pod that goes away', () => {
  it('stays a peer while its agent runs, and leaves its counts', async () => {
    await agents.faults.net.cut(A_TO_B);
    await change('b-1', undefined);
    expect(peersOf('a-1').b).toEqual(['10.0.0.2']);
    agentOf('b-1').respond('lastCounts', { ...NO_COUNTS, dropped: 40 });
    await after();
    agentOf('b-1').disconnect();
    await after();
    expect(peersOf('a-1').b).toEqual([]);
    expect((await agents.faults.net.heal()).count).toBe(41);
    expect((await agents.faults.net.heal()).count).toBe(1);
  });

  it('may lose its agent, during a call, before the watch shows why', async () => {
    agentOf('b-1').held.add('kill');
    const killed = agents.kill('b');
    agentOf('b-1').disconnect();
    expect(await killed).toBeNull();
    await after(2000);
    await terminate('b-1');
    await agents.heal();
  });

  it('may lose its agent when its containers have finished, however late its phase follows', async () => {
    const { spec, status } = pods.get('b-1');
    await change('b-1', {
      spec: { ...spec, restartPolicy: 'OnFailure' },
      status: {
        ...status,
        phase: 'Running',
        containerStatuses: [{ state: { terminated: { exitCode: 0 } } }],
      },
    });
    agentOf('b-1').disconnect();
    await after(60_000);
    expect(failures).toEqual([]);
  });

  it('does not hold up a fault if its agent is silent', async () => {
    agentOf('b-1').held.add('cut');
    const onCut = vi.fn();
    void agents.faults.net.cut(A_TO_B).then(onCut);
    await terminate('b-1');
    await after(3000);
    expect(onCut).toHaveBeenCalled();
  });
});

describe('the run fails', () => {
  it.each(['heal', 'close'])('before %s ends, if a live pod has lost its agent', async (step) => {
    agentOf('b-1').disconnect();
    await after();
    const reported = agents[step]().then(() => failures.splice(0));
    await after(15_000);
    const message = 'the agent of the pod b-1 is gone (exit code 137)';
    expect(await reported).toMatchObject([{ code: 'agent-lost', message }]);
  });

  it('if an agent cannot be started', async () => {
    await start('unreachable', 'c', '10.0.0.3');
    await after(20_000);
    const message = 'the agent of the pod unreachable cannot start: no route';
    expect(failures.splice(0)).toMatchObject([{ code: 'agent-lost', message }]);
  });

  it('if network faults would miss a pod with an IPv6 address', async () => {
    await start('c-1', 'c', 'fd00::3');
    expect(failures.splice(0)).toMatchObject([{ code: 'no-capability' }]);
    expect(peersOf('a-1').c).toEqual(['fd00::3']);
  });
});
