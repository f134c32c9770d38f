/**
 * Starts each system with docker/cluster/compose.yaml, runs its README's session, and checks the monitoring.
 * It pulls no image: it uses those of Prometheus and Grafana if the engine has them. Otherwise a static
 * `prometheus` from the PATH stands in, and Grafana is not tested.
 */
import { randomBytes } from 'node:crypto';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { findCompose } from '../../src/deployments/compose/cli.ts';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { CAN_RUN, title } from '../compose/compose-user.ts';
import { DIRECTORY, dashboardsOf, queriesOf, sessionOf } from './sources.ts';

const STEP_MS = 400_000;
const EVENTUALLY = { timeout: 90_000, interval: 1000 };
const NODES = ['n1', 'n2', 'n3'];
const ID = `faultline-cluster-test-${randomBytes(4).toString('hex')}`;
const STAND_IN = `${ID}-prometheus`;
const FILE = path.join(DIRECTORY, 'compose.yaml');

const succeeds = async (program: string, ...args: string[]) =>
  !(await execa(program, args, { reject: false })).failed;
const program = CAN_RUN ? (await findCompose()).join(' ') : '';

async function hasImageOf(service: string): Promise<boolean> {
  if (!CAN_RUN) return false;
  const config = `${program} --file "$0" config --format json`;
  const { stdout } = await execa('bash', ['-c', config, FILE], { env: { SYSTEM: 'raft' } });
  return succeeds('docker', 'image', 'inspect', JSON.parse(stdout).services[service].image);
}

const hasGrafana = await hasImageOf('grafana');
const needsStandIn = !(await hasImageOf('prometheus'));
const hasPrometheus = !needsStandIn || (await succeeds('prometheus', '--version'));
const hasKubectl = await succeeds('kubectl', 'version', '--client');
const unless = (isPossible: boolean, name: string, reason: string) =>
  isPossible ? name : `${name}: NOT TESTED, ${reason}`;

let directory = '';

beforeAll(async () => {
  directory = mkdtempSync(path.join(tmpdir(), `${ID}-`));
  copyFileSync(path.join(DIRECTORY, 'database.yaml'), path.join(directory, 'database.yaml'));
  writeFileSync(path.join(directory, 'kubeconfig'), '');
  if (!CAN_RUN || !needsStandIn || !hasPrometheus) return;
  copyFileSync((await execa('which', ['prometheus'])).stdout, path.join(directory, 'prometheus'));
  const recipe = 'FROM scratch\nCOPY prometheus /bin/\nENTRYPOINT ["/bin/prometheus"]\n';
  writeFileSync(path.join(directory, 'Dockerfile'), recipe);
  await execa('docker', ['build', '--quiet', '--tag', STAND_IN, directory], {
    env: { DOCKER_BUILDKIT: '0' },
  });
}, STEP_MS);

afterAll(async () => {
  const images = [...NODES, 'gateway'].map((service) => `${ID}-${service}`);
  if (CAN_RUN) await execa('docker', ['image', 'rm', STAND_IN, ...images], { reject: false });
  rmSync(directory, { recursive: true, force: true });
}, STEP_MS);

describe.runIf(CAN_RUN).each(new Catalog().names('target'))(
  title('%s on its own'),
  { timeout: STEP_MS },
  (system) => {
    let ports = { prometheus: 0, grafana: 0, gateway: 0 };

    /** Runs a command line as the docs give it, but with this test's project and ports. */
    async function shell(command: string, more: Record<string, string> = {}) {
      const env = {
        SYSTEM: system,
        COMPOSE_FILE: FILE,
        COMPOSE_PROJECT_NAME: ID,
        PROMETHEUS_PORT: String(ports.prometheus),
        GRAFANA_PORT: String(ports.grafana),
        GATEWAY_PORT: String(ports.gateway),
        KUBECONFIG: path.join(directory, 'kubeconfig'),
        KUBECACHEDIR: path.join(directory, 'kubectl-cache'),
        ...(needsStandIn && { PROMETHEUS_IMAGE: STAND_IN }),
        ...more,
      };
      const line = command.replaceAll('docker compose', program).replaceAll(':8001', `:${ports.gateway}`);
      return (await execa('bash', ['-c', line], { cwd: directory, env, stdin: 'ignore' })).stdout;
    }

    async function seriesOf(base: string, query: string): Promise<{ metric: { node?: string } }[]> {
      const response = await fetch(`${base}/api/v1/query?${new URLSearchParams({ query })}`);
      const { data, error } = (await response.json()) as { data?: { result: [] }; error?: string };
      expect(error, query).toBeUndefined();
      return data!.result;
    }

    const nodesWhere = async (query: string) =>
      (await seriesOf(`http://127.0.0.1:${ports.prometheus}`, query)).map(({ metric }) => metric.node).sort();

    const expectData = (base: string) =>
      vi.waitFor(async () => {
        for (const query of queriesOf(system)) expect(await seriesOf(base, query), query).not.toEqual([]);
      }, EVENTUALLY);

    beforeAll(async () => {
      const [prometheus, grafana, gateway] = (await freePorts(3)) as [number, number, number];
      ports = { prometheus, grafana, gateway };
      const services = [...NODES, hasPrometheus ? 'prometheus' : '', hasGrafana ? 'grafana' : ''];
      await shell(`docker compose up --wait ${services.join(' ')}`);
    }, STEP_MS);

    afterAll(async () => {
      await shell('docker compose --profile gateway down --volumes');
    }, STEP_MS);

    const canRunSession = system !== 'operator' || hasKubectl;
    it.runIf(canRunSession)(
      unless(canRunSession, "runs its README's session", 'kubectl is missing'),
      async () => {
        for (const { command, output } of sessionOf(system))
          expect(await shell(command), command).toMatch(output);
      },
    );

    it.runIf(hasPrometheus)(
      unless(hasPrometheus, 'has data for every dashboard query', 'no Prometheus'),
      async () => {
        await vi.waitFor(async () => {
          expect(await nodesWhere('up == 1')).toEqual(NODES);
          expect(await nodesWhere('faultline_node_ready == 1')).toEqual(NODES);
        }, EVENTUALLY);
        await expectData(`http://127.0.0.1:${ports.prometheus}`);
      },
    );

    it.runIf(hasGrafana)(
      unless(hasGrafana, 'is provisioned in Grafana', 'its image is missing'),
      async () => {
        const api = `http://127.0.0.1:${ports.grafana}/api`;
        for (const { uid } of dashboardsOf(system))
          await vi.waitFor(
            async () => expect((await fetch(`${api}/dashboards/uid/${uid}`)).status).toBe(200),
            EVENTUALLY,
          );
        await expectData(`${api}/datasources/proxy/uid/prometheus`);
      },
    );

    if (system !== 'raft') return;

    it('is not ready without a majority, and keeps its data when its settings change', async () => {
      await shell('docker compose exec n1 ctl put kept 1.10');
      await shell('docker compose stop n2 n3');
      await vi.waitFor(async () => {
        const lines = (await shell('! docker compose exec n1 ctl status')).split('\n');
        expect(lines.map((line) => JSON.parse(line).ready)).toEqual([false, false, false]);
      }, EVENTUALLY);
      await shell(`docker compose up --wait ${NODES.join(' ')}`, { SETTINGS: '{"reads": "lease"}' });
      expect(await shell('docker compose exec n2 ctl get kept')).toBe('"1.10"');
    });
  },
);
