/** Admission control. A rejection is an error message for the tenant and changes no state. */
import type { JobSpec, TenantSpec } from '../state/records.ts';
import { fits, ZERO_SIZE } from '../state/resources.ts';
import type { Tables } from '../state/tables.ts';

export const PRIORITY_MAX = 9;

/** The reason to reject the job, or an empty string to admit it. */
export function jobRejection(tables: Tables, spec: JobSpec): string {
  const tenant = tables.tenants.get(spec.tenant);
  if (spec.id === '') return 'a job needs an id, which is its idempotency key';
  if (tenant === undefined)
    return `job ${spec.id}: there is no tenant ${spec.tenant}; define it before its first job`;
  if (spec.size.slots !== 1) return `job ${spec.id}: a job takes one slot, not ${spec.size.slots}`;
  if (spec.attempts === 0) return `job ${spec.id}: attempts must be at least 1`;
  if (spec.priority > PRIORITY_MAX)
    return `job ${spec.id}: priority must be from 0 to ${PRIORITY_MAX}, not ${spec.priority}`;
  if (spec.size.cpu === 0 && spec.size.memory === 0)
    return `job ${spec.id}: it requests no cpu and no memory, so its share is undefined`;
  if (!fits(tenant.quota, ZERO_SIZE, spec.size))
    return `job ${spec.id}: it is larger than the quota of ${tenant.name}, so it could never start`;
  if (tenant.jobs >= tenant.jobsMax)
    return `job ${spec.id}: ${tenant.name} has ${tenant.jobs} unfinished jobs, which is its limit (jobsMax)`;
  return dependencyRejection(tables, spec);
}

/** Dependencies must already exist, which rules out cycles. */
function dependencyRejection({ jobs, ended }: Tables, { id, after }: JobSpec): string {
  for (const other of after) {
    if (other === id) return `job ${id}: it depends on itself`;
    const known = jobs.get(other) ?? ended.get(other);
    if (known === undefined)
      return `job ${id}: it waits for ${other}, which is not there; submit that first (circles cannot be)`;
    if (known.state === 'dead' || known.state === 'cancelled')
      return `job ${id}: it waits for ${other}, which has ended without success`;
  }
  return '';
}

export function tenantRejection({ name, weight, quota }: TenantSpec): string {
  if (name === '') return 'a tenant needs a name';
  if (weight === 0) return `tenant ${name}: its weight must be at least 1, or it would never be served`;
  if (quota.slots === 0) return `tenant ${name}: with a quota of no slots it could never run anything`;
  return '';
}
