/** The protocols of descriptions. A driver is loaded when it is first used. */
import type { DefaultMapping, Descriptions, Driver, DriverHost, ProtocolName } from './protocol.ts';
import type { Section } from './sections.ts';

export interface Protocol<Description> {
  readonly port?: number;
  /** The field of a step that a plain string stands for. A broker has none. */
  readonly shorthand?: 'request' | 'sql' | 'command' | 'call';
  /** The optional peer dependencies that it needs. */
  readonly library?: { readonly names: readonly string[]; load(): Promise<unknown> };
  /** Throws `BadInputError` if the steps do not fit the files that the section names. */
  check?(section: Section, place: string): Promise<void>;
  readonly defaults?: DefaultMapping;
  driver(description: Description, host: DriverHost): Promise<Driver>;
}

const sqlDefaults: DefaultMapping = (f, steps) => {
  if (f === 'cas') return { preconditionFailed: { rows: 0 } };
  // Otherwise a key without a row would look like a lost write.
  const isUpdate = steps.length === 1 && /^\s*update\b/i.test(steps[0]!.sql!);
  return isUpdate && ['write', 'add'].includes(f) ? { notFound: { rows: 0 } } : {};
};

const redisDefaults: DefaultMapping = (f, steps) => {
  if (/^exec$/i.test(String(steps.at(-1)!.command))) return { conflict: { body: null } };
  return f === 'cas' ? { preconditionFailed: [{ body: 0 }, { body: null }] } : {};
};

export const PROTOCOLS: { readonly [Name in ProtocolName]: Protocol<Descriptions[Name]> } = {
  http: {
    shorthand: 'request',
    driver: async (description, host) => (await import('./http/driver.ts')).httpDriver(description, host),
  },
  postgres: {
    port: 5432,
    shorthand: 'sql',
    defaults: sqlDefaults,
    driver: async (description) => (await import('./sql/driver.ts')).sqlDriver('postgres', description),
  },
  mysql: {
    port: 3306,
    shorthand: 'sql',
    defaults: sqlDefaults,
    driver: async (description) => (await import('./sql/driver.ts')).sqlDriver('mysql', description),
  },
  redis: {
    port: 6379,
    shorthand: 'command',
    defaults: redisDefaults,
    driver: async (description) => (await import('./redis/driver.ts')).redisDriver(description),
  },
  grpc: {
    shorthand: 'call',
    library: { names: ['@grpc/grpc-js', '@grpc/proto-loader'], load: () => import('./grpc/driver.ts') },
    check: async (section, place) => (await import('./grpc/step-check.ts')).checkSteps(section, place),
    driver: async (description) => (await import('./grpc/driver.ts')).grpcDriver(description),
  },
  mqtt: {
    port: 1883,
    library: { names: ['mqtt'], load: () => import('./mqtt.ts') },
    driver: async (description) => new (await import('./mqtt.ts')).MqttDriver(description),
  },
  amqp: {
    port: 5672,
    library: { names: ['amqplib'], load: () => import('./amqp.ts') },
    driver: async (description) => (await import('./amqp.ts')).amqpDriver(description),
  },
};

export const PROTOCOL_NAMES = Object.keys(PROTOCOLS) as ProtocolName[];
