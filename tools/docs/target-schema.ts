/** The JSON Schema of target files and of `x-faultline`, for editors, generated from their validators. */
import * as v from 'valibot';
import { DESCRIPTIONS } from '../../src/catalog/client-schema.ts';
import { OPTIONS } from '../../src/catalog/compose.ts';
import { manifestsFileSchema } from '../../src/catalog/manifests.ts';
import { CLIENT_COMMAND } from '../../src/catalog/server.ts';
import { SHORT_FORM_FIELDS } from '../../src/catalog/short-form.ts';
import { targetSchemas } from '../../src/catalog/target-schema.ts';
import { Catalog } from '../../src/catalog.ts';
import { DURATION_PATTERN, type JsonSchema, jsonSchemaOf, schemasIn } from './json-schema.ts';
import { fieldDescription } from './target-fields.ts';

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

export async function targetSchema(): Promise<JsonSchema> {
  const command = v.lazy(() => CLIENT_COMMAND);
  const byWorkload = (await new Catalog().all('workload')).map(({ name, summary }) => {
    const description = DESCRIPTIONS[name];
    const client: v.GenericSchema = description === undefined ? command : v.union([description, command]);
    return [name, v.optional(v.pipe(client, v.description(summary)))];
  });
  // Any other name is a workload of the user's.
  const all = v.objectWithRest(Object.fromEntries(byWorkload), command);
  const clients = v.lazy(() => all);
  const shortForm = shortFormFields();
  const { uniform, withRoles, readyMade } = targetSchemas(clients, shortForm);
  const options = v.strictObject({ ...OPTIONS.entries, ...shortForm, clients: v.optional(clients) });
  const compose = v.looseObject({ 'x-faultline': options });
  const forms = v.union([uniform, withRoles, readyMade, manifestsFileSchema(clients, shortForm), compose]);
  // In a Compose file, a duration may come from a variable.
  const schema = jsonSchemaOf(forms, `${DURATION_PATTERN}|\\$`);
  addDescriptions(schema);
  return { title: 'A faultline target, or a Compose file with x-faultline', ...schema };
}

/** Throws if a field has no description, so that a new field gets one. */
function addDescriptions(schema: JsonSchema): void {
  for (const { properties = {} } of schemasIn(schema))
    for (const [name, field] of Object.entries(properties as Record<string, JsonSchema>)) {
      const description = field.description ?? fieldDescription(name, Object.keys(properties));
      if (description === undefined) throw new Error(`target-fields.ts has no description of "${name}"`);
      // Draft 7 ignores the siblings of a reference.
      properties[name] = { ...(field.$ref === undefined ? field : { allOf: [field] }), description };
    }
}
