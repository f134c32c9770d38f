import { expect, test } from 'vitest';
import { exposition, type Metric, serveMetrics, snakeCase } from './metrics.ts';

const METRICS: readonly Metric[] = [
  { name: 'raft_term', help: 'the present term', type: 'gauge', samples: [{ value: 7 }] },
  {
    name: 'node_role',
    help: 'one line\nand another',
    type: 'gauge',
    samples: [{ value: 1, labels: { role: 'the "leader"', path: 'a\\b' } }],
  },
];

const TEXT = `# HELP raft_term the present term
# TYPE raft_term gauge
raft_term 7
# HELP node_role one line\\nand another
# TYPE node_role gauge
node_role{role="the \\"leader\\"",path="a\\\\b"} 1
`;

test('metrics use the Prometheus text format', () => {
  expect(exposition(METRICS)).toBe(TEXT);
  expect(snakeCase('commitIndex')).toBe('commit_index');
  expect(['2pc_round', '3-phase_isDone'].map(snakeCase)).toEqual(['_2pc_round', '_3_phase_is_done']);
});

test('metrics are served with a health check, which returns 503 if unhealthy', async () => {
  let isHealthy = true;
  const health = () => ({ isHealthy, isReady: false, details: { role: 'leader' } });
  const monitored = { metrics: () => METRICS, health };
  const port = await serveMetrics({ host: '127.0.0.1', port: 0 }, monitored);
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`);
  expect(await (await get('/metrics')).text()).toBe(TEXT);
  const healthy = await get('/health');
  expect([healthy.status, await healthy.json()]).toEqual([200, { role: 'leader' }]);
  expect((await get('/ready')).status).toBe(503);
  isHealthy = false;
  expect((await get('/health')).status).toBe(503);
  expect((await get('/')).status).toBe(404);
  await expect(serveMetrics({ host: '127.0.0.1', port }, monitored)).rejects.toThrow('the port is in use');
});
