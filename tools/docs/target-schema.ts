/** The JSON Schema of target files and of `x-faultline`, for editors, generated from their validators. */
import { toJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { DESCRIPTIONS } from '../../src/catalog/client-schema.ts';
import { OPTIONS } from '../../src/catalog/compose.ts';
import { manifestsFileSchema } from '../../src/catalog/manifests.ts';
import { CLIENT_COMMAND } from '../../src/catalog/server.ts';
import { targetSchemas } from '../../src/catalog/target-schema.ts';

export function targetSchema(): object {
  const byWorkload = Object.entries(DESCRIPTIONS).map(([workload, description]) => [
    workload,
    v.optional(v.union([description, CLIENT_COMMAND])),
  ]);
  const all = v.objectWithRest(Object.fromEntries(byWorkload), CLIENT_COMMAND);
  const clients = v.lazy(() => all);
  const { uniform, withRoles, readyMade } = targetSchemas(clients);
  const options = v.strictObject({ ...OPTIONS.entries, clients: v.optional(clients) });
  const compose = v.looseObject({ 'x-faultline': options });
  return {
    title: 'A faultline target, or a Compose file with x-faultline',
    // JSON Schema cannot express the range of a duration that has a unit.
    ...toJsonSchema(v.union([uniform, withRoles, readyMade, manifestsFileSchema(clients), compose]), {
      ignoreActions: ['check'],
    }),
  };
}
