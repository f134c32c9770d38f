/** Reads the services of Compose files, and drafts clients for the databases and brokers among them. */

import { type Data, listOf, objectOf } from './data.ts';
import { type Field, field, type Guess, todo } from './draft.ts';

export interface Service {
  readonly name: string;
  readonly definition: Data;
  /** The container's TCP ports. */
  readonly ports: readonly number[];
  /** The published ones among them, by their port on the host, or by their own if the host chooses it. */
  readonly published: ReadonlyMap<number, number>;
}

type Variable = (...names: string[]) => string | undefined;

interface Store {
  /** Matches the last part of the image's name. */
  readonly image: RegExp;
  readonly protocol: string;
  readonly workload: 'set' | 'queue';
  fields(variable: Variable, command: string): (Field | false)[];
}

const TABLE = 'CREATE TABLE IF NOT EXISTS faultline_set (element integer PRIMARY KEY)';
const optional = (name: string, value: string | undefined): Field | false =>
  value !== undefined && field(name, value);

const STORES: readonly Store[] = [
  {
    image: /^(postgres|postgresql|postgis|pgvector|timescaledb)$/,
    protocol: 'postgres',
    workload: 'set',
    fields: (variable) => [
      field('user', variable('POSTGRES_USER', 'POSTGRESQL_USERNAME') ?? 'postgres'),
      optional('password', variable('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD')),
      optional('database', variable('POSTGRES_DB', 'POSTGRESQL_DATABASE', 'POSTGRES_USER')),
      field('setUp', TABLE),
      field('add', 'INSERT INTO faultline_set VALUES ({value}) ON CONFLICT DO NOTHING'),
      field('read', 'SELECT element FROM faultline_set'),
    ],
  },
  {
    image: /^(mysql|mysql-server|mariadb|percona|percona-server)$/,
    protocol: 'mysql',
    workload: 'set',
    fields(variable) {
      const of = (name: string) => variable(`MARIADB_${name}`, `MYSQL_${name}`);
      return [
        field('user', of('USER') ?? 'root'),
        optional('password', of(of('USER') === undefined ? 'ROOT_PASSWORD' : 'PASSWORD')),
        field('database', of('DATABASE') ?? todo('database')),
        field('setUp', TABLE),
        field('add', 'INSERT IGNORE INTO faultline_set VALUES ({value})'),
        field('read', 'SELECT element FROM faultline_set'),
      ];
    },
  },
  {
    image: /^(redis|redis-stack|redis-stack-server|redismod|valkey|keydb|dragonfly)$/,
    protocol: 'redis',
    workload: 'set',
    fields: (variable, command) => [
      optional(
        'password',
        /--requirepass[ =]["']?([^\s"']+)/.exec(command)?.[1] ?? variable('REDIS_PASSWORD'),
      ),
      field('add', 'SADD faultline-set {value}'),
      field('read', 'SMEMBERS faultline-set'),
    ],
  },
  {
    image: /^(rabbitmq|lavinmq)$/,
    protocol: 'amqp',
    workload: 'queue',
    fields: (variable) => [
      optional('user', variable('RABBITMQ_DEFAULT_USER')),
      optional('password', variable('RABBITMQ_DEFAULT_PASS')),
      field('queue', 'faultline'),
    ],
  },
  {
    image: /^(eclipse-mosquitto|mosquitto|emqx|vernemq|hivemq-ce)$/,
    protocol: 'mqtt',
    workload: 'queue',
    fields: () => [field('topic', 'faultline')],
  },
];

/** A later file adds to the services of an earlier one. */
export function servicesOf(files: readonly Data[]): Service[] {
  const all = new Map<string, Service>();
  for (const [name, given] of files.flatMap(({ services }) => Object.entries(objectOf(services)))) {
    const [own, earlier] = [objectOf(given), all.get(name)];
    const environment = {
      ...environmentOf(earlier?.definition.environment),
      ...environmentOf(own.environment),
    };
    const ports = [...listOf(own.ports), ...listOf(own.expose)].flatMap(containerPort);
    const definition = { ...earlier?.definition, ...own, environment };
    const published = new Map([...(earlier?.published ?? []), ...listOf(own.ports).flatMap(portMapping)]);
    all.set(name, { name, definition, published, ports: [...(earlier?.ports ?? []), ...ports] });
  }
  // Such a service does not start by default.
  return [...all.values()].filter(({ definition }) => listOf(definition.profiles).length === 0);
}

/** Descriptions that talk to the project's databases and brokers directly. */
export function storeGuesses(services: readonly Service[]): (Guess & { readonly service: string })[] {
  return services.flatMap((service) => {
    const store = storeOf(service);
    if (store === undefined) return [];
    const { name, definition } = service;
    const environment = environmentOf(definition.environment);
    const variable: Variable = (...names) => {
      const found = names.find((each) => each in environment || `${each}_FILE` in environment);
      const isHidden = found === undefined && 'env_file' in definition && /PASS/.test(names[0]!);
      if (found === undefined) return isHidden ? todo(`${names[0]} from the env_file`) : undefined;
      if (!(found in environment)) return todo(`the content of ${found}_FILE`);
      // Compose fills in variables here as it does in the service.
      return environment[found] === null ? `\${${found}}` : String(environment[found]);
    };
    const fields = store.fields(variable, [definition.command ?? []].flat().join(' '));
    return {
      service: name,
      workload: store.workload,
      protocol: store.protocol,
      notes: [`Checks that ${name} loses nothing that it has acknowledged. It bypasses your other services.`],
      fields: [field('role', name), ...fields.filter((each) => each !== false)],
    };
  });
}

function storeOf(service: Service): Store | undefined {
  return STORES.find(({ image }) => image.test(imageOf(service)));
}

function imageOf({ definition: { image = '' } }: Service): string {
  const name = withDefaults(String(image)).split('@')[0]!.split('/').at(-1)!;
  return name.split(':')[0]!;
}

function withDefaults(text: string): string {
  return text.replace(/\$\{\w+:?-([^{}]*)\}/g, '$1');
}

/** From `8080`, `127.0.0.1:80:8080/tcp`, `80-81:8080-8081` or `{ target: 8080 }`. */
function containerPort(entry: unknown): number[] {
  const { target, protocol = 'tcp' } = objectOf(entry);
  const text = target === undefined ? String(entry) : `${target}/${protocol}`;
  const port = /(?:^|:)(\d+)(?:-\d+)?(?:\/tcp)?$/.exec(withDefaults(text))?.[1];
  return port === undefined ? [] : [Number(port)];
}

function portMapping(entry: unknown): [host: number, container: number][] {
  const host = objectOf(entry).published ?? /(\d+)(?:-\d+)?:[^:]*$/.exec(withDefaults(String(entry)))?.[1];
  return containerPort(entry).map((port) => [Number(host) || port, port]);
}

function environmentOf(given: unknown): Data {
  if (!Array.isArray(given)) return objectOf(given);
  const entries = given.map((each) => /^([^=]*)(?:=(.*))?$/s.exec(String(each))!);
  return Object.fromEntries(entries.map(([, name, value = null]) => [name, value]));
}
