/** Finds the service of a Compose project that serves HTTP, from what the file declares about it. */
import type { Service } from './compose-guesses.ts';
import { highest, listOf, objectOf } from './data.ts';

/** The standard ports of databases, brokers, mail, SSH and debuggers, none of which speak HTTP. */
const OTHER_PROTOCOLS: readonly number[] = [
  22, 25, 53, 1025, 1433, 1521, 1883, 2181, 3306, 4222, 5005, 5432, 5672, 6379, 9042, 9092, 9229, 11211,
  27017,
];
const HTTP_PROBE = /https?:\/\/|\b(curl|wget)\b/;

/** `known` has the service that the user has named, and the port that the user or the document has named. */
export function httpService(
  services: readonly Service[],
  known: { readonly name: string | undefined; readonly port: number | undefined },
): { name: string; port: number | undefined } | undefined {
  const used = new Set(services.flatMap((each) => dependencies(each, services)));
  const candidates = services
    .filter((each) => (known.name === undefined ? mayServeHttp(each, services) : each.name === known.name))
    .map((service) => {
      const { name, definition, ports, published } = service;
      const named = published.get(known.port ?? 0) ?? ports.find((each) => each === known.port);
      const probed = probedPort(service);
      const open = [...published.values(), ...ports].filter((each) => !OTHER_PROTOCOLS.includes(each));
      const needs = dependencies(service, services);
      // A front end or a proxy depends on the application, and the application on a service that needs none.
      const usesStore = needs.some(
        (each) => dependencies(each, services).length === 0 && probedPort(each) === undefined,
      );
      const score =
        4 * Number(named !== undefined) +
        3 * Number(open.length > 0 || probed !== undefined) +
        3 * Number('build' in definition) +
        2 * Number(probed !== undefined) +
        2 * Number(usesStore) +
        Number(published.size > 0) -
        4 * Number(used.has(service) && needs.length === 0) -
        4 * Number(open.length === 0 && probed === undefined);
      return { name, score, port: named ?? open.find((each) => each === probed) ?? open[0] ?? probed };
    });
  return highest(candidates, ({ score }) => score);
}

function mayServeHttp(service: Service, services: readonly Service[]): boolean {
  const { name, ports, definition } = service;
  const isJob = services.some(
    (each) =>
      objectOf(objectOf(each.definition.depends_on)[name]).condition === 'service_completed_successfully',
  );
  if (isJob || probedPort(service) !== undefined) return !isJob;
  return ports.length > 0 ? ports.some((each) => !OTHER_PROTOCOLS.includes(each)) : 'build' in definition;
}

/** The port to which the health check sends an HTTP request. */
function probedPort({ definition, ports }: Service): number | undefined {
  const command = [objectOf(definition.healthcheck).test ?? []].flat().join(' ');
  return HTTP_PROBE.test(command) ? Number(/[\w\]]:-?(\d+)/.exec(command)?.[1] ?? ports[0] ?? 80) : undefined;
}

/** The services that a service waits for, or whose address is in its environment. */
function dependencies({ name, definition }: Service, services: readonly Service[]): Service[] {
  const { depends_on: awaited, links, environment } = definition;
  const hosts = Object.entries(objectOf(environment)).map(([variable, value]) =>
    /HOST|SERVER|ADDR/i.test(variable) && !String(value).includes('/')
      ? value
      : /\/\/(?:[^/@]*@)?([\w.-]+)/.exec(String(value))?.[1],
  );
  const all = [...listOf(awaited), ...Object.keys(objectOf(awaited)), ...listOf(links), ...hosts];
  const names = new Set(all.map((each) => String(each).split(':')[0]));
  return services.filter((each) => each.name !== name && names.has(each.name));
}
