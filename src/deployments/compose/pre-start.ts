/**
 * Turns each `pre_start` step into a job on which its service depends. Compose would run a step without
 * the run's labels and outside the sidecar's network. A job is isolated, logged and simulated as usual.
 */
import { type ComposeModel, type ComposeService, mapValues, unsupported, without } from './model.ts';

/** This field of a step's job names the service whose image the step uses, also after an upgrade. */
export const IMAGE_SOURCE = 'x-faultline-image-of';

const INHERITED: readonly string[] = [
  'configs',
  'depends_on',
  'dns',
  'dns_opt',
  'dns_search',
  'extra_hosts',
  'links',
  'network_mode',
  'secrets',
  'volumes',
  'volumes_from',
  'working_dir',
];
const INHERITED_WITH_IMAGE: readonly string[] = ['image', 'platform', 'pull_policy', 'user'];

/** Throws `BadInputError`. */
export function withPreStartJobs(model: ComposeModel): ComposeModel {
  const hooked = Object.entries(model.services ?? {}).filter(([, service]) => service.pre_start);
  if (hooked.length === 0) return model;
  const services = { ...model.services };
  for (const [name, given] of hooked) {
    let service = without(given, 'pre_start');
    const steps = (given.deploy?.replicas ?? given.scale) === 0 ? [] : given.pre_start!;
    // A step finds a built image by the name that Compose would give it.
    if (service.build) service = { image: `${model.name}-${name}`, ...service };
    for (const [i, step] of steps.entries()) {
      const job = `${name}-pre-start-${i + 1}`;
      if (Object.hasOwn(services, job))
        throw unsupported(`"${job}" is the name of a service and of a "pre_start" step of "${name}"`);
      services[job] = stepJob(step, name, service);
      const completed = { condition: 'service_completed_successfully', required: true };
      service = { ...service, depends_on: { ...service.depends_on, [job]: completed } };
    }
    services[name] = service;
  }
  return { ...model, services };
}

function stepJob(step: ComposeService, name: string, service: ComposeService): ComposeService {
  if (step.per_replica)
    throw unsupported(`a "pre_start" step of "${name}" has "per_replica", which faultline does not support`);
  const hasOwnImage = step.image !== undefined && step.image !== service.image;
  const fields = hasOwnImage ? INHERITED : [...INHERITED, ...INHERITED_WITH_IMAGE];
  return {
    ...Object.fromEntries(Object.entries(service).filter(([field]) => fields.includes(field))),
    ...(!hasOwnImage && { [IMAGE_SOURCE]: name }),
    // The aliases and fixed addresses stay with the service.
    ...(service.networks && { networks: mapValues(service.networks, () => null) }),
    ...without(step, 'per_replica'),
    environment: { ...service.environment, ...step.environment },
    healthcheck: { disable: true },
  };
}
