/** The JSON Schema of target files and of `x-faultline`, for editors, generated from their validators. */
import { toJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { DESCRIPTIONS } from '../../src/catalog/client-schema.ts';
import { OPTIONS } from '../../src/catalog/compose.ts';
import { manifestsFileSchema } from '../../src/catalog/manifests.ts';
import { CLIENT_COMMAND } from '../../src/catalog/server.ts';
import { SHORT_FORM_FIELDS } from '../../src/catalog/short-form.ts';
import { targetSchemas } from '../../src/catalog/target-schema.ts';

type ObjectSchema = v.ObjectSchema<v.ObjectEntries, undefined>;

/** The loaders validate the short form as part of the long form, so its fields come from there. */
function shortFormFields(): typeof SHORT_FORM_FIELDS {
  const { http, check } = (DESCRIPTIONS.resources as ObjectSchema).entries;
  const { resources, ...others } = (http as v.OptionalSchema<ObjectSchema, undefined>).wrapped.entries;
  const all: v.ObjectEntries = {
    ...others,
    resources: resources!,
    check: check!,
    http: v.strictObject(others),
  };
  const fields = Object.keys(SHORT_FORM_FIELDS).map((name) => [name, v.optional(v.lazy(() => all[name]!))]);
  return Object.fromEntries(fields);
}

export function targetSchema(): object {
  const byWorkload = Object.entries(DESCRIPTIONS).map(([workload, description]) => [
    workload,
    v.optional(v.union([description, CLIENT_COMMAND])),
  ]);
  const all = v.objectWithRest(Object.fromEntries(byWorkload), CLIENT_COMMAND);
  const clients = v.lazy(() => all);
  const shortForm = shortFormFields();
  const { uniform, withRoles, readyMade } = targetSchemas(clients, shortForm);
  const options = v.strictObject({ ...OPTIONS.entries, ...shortForm, clients: v.optional(clients) });
  const compose = v.looseObject({ 'x-faultline': options });
  return {
    title: 'A faultline target, or a Compose file with x-faultline',
    // JSON Schema cannot express the range of a duration that has a unit.
    ...toJsonSchema(
      v.union([uniform, withRoles, readyMade, manifestsFileSchema(clients, shortForm), compose]),
      {
        ignoreActions: ['check'],
      },
    ),
  };
}
