/** InfluxDB 1.x from Debian. A set is a measurement, and each element is one of its points. */
import type { ServerNode, ServerTarget } from 'faultline';

const HTTP_PORT = 8086;
const BACKUP_PORT = 8088;
const DATABASE = 'sets';

interface QueryResponse {
  readonly results: readonly { error?: string; series?: { values: [time: string, element: number][] }[] }[];
}

async function post({ host }: ServerNode, endpoint: string, body: string | URLSearchParams) {
  const response = await fetch(`http://${host}:${HTTP_PORT}/${endpoint}?db=${DATABASE}`, {
    method: 'POST',
    body,
  });
  if (!response.ok) throw new Error(`HTTP status ${response.status}: ${await response.text()}`);
  return response;
}

/** Returns the first field of each row. */
async function execute(node: ServerNode, statement: string): Promise<number[]> {
  const response = await post(node, 'query', new URLSearchParams({ q: statement }));
  const { error, series = [] } = ((await response.json()) as QueryResponse).results[0]!;
  if (error !== undefined) throw new Error(error);
  return series.flatMap(({ values }) => values.map(([, element]) => element));
}

const influxdb: ServerTarget = {
  name: 'influxdb',
  summary: 'a single InfluxDB server from Debian, which syncs its write-ahead log before each response',
  nodeCount: 1,
  install: { programs: ['influxd'], packages: ['influxdb'] },
  ports: [HTTP_PORT],
  startTimeoutS: 10,
  command: ({ host }) => ({
    run: ['influxd', 'run', '-config', '/dev/null'],
    environment: {
      INFLUXDB_REPORTING_DISABLED: 'true',
      INFLUXDB_BIND_ADDRESS: `${host}:${BACKUP_PORT}`,
      INFLUXDB_HTTP_BIND_ADDRESS: `${host}:${HTTP_PORT}`,
      INFLUXDB_HTTP_LOG_ENABLED: 'false',
      INFLUXDB_META_DIR: 'meta',
      INFLUXDB_DATA_DIR: 'data',
      INFLUXDB_DATA_WAL_DIR: 'wal',
      INFLUXDB_DATA_QUERY_LOG_ENABLED: 'false',
    },
  }),
  async setUp([node]) {
    await execute(node!, `CREATE DATABASE ${DATABASE}`);
  },
  clients: {
    set: (node) => ({
      async invoke({ f, key, value }) {
        if (f === 'read') return { type: 'ok', value: await execute(node, `SELECT element FROM set${key}`) };
        // The timestamp is the element, so a repeated add overwrites its point.
        await post(node, 'write', `set${key} element=${value}i ${value}`);
        return { type: 'ok' };
      },
    }),
  },
  // Definite because `fetch` never retries.
  errors: { ECONNREFUSED: 'connection-refused' },
};

export default influxdb;
