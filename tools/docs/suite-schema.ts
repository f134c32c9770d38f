/** The JSON Schema of suite files, for editors: `docs/suite.schema.json`, generated from the validator. */
import { toJsonSchema } from '@valibot/to-json-schema';
import { SUITE_SCHEMA } from '../../src/cli/suite/fields.ts';

export function suiteSchema(): object {
  return {
    title: 'A faultline suite',
    // JSON Schema cannot express the range of a duration that has a unit.
    ...toJsonSchema(SUITE_SCHEMA, { ignoreActions: ['check'] }),
    anyOf: [{ required: ['tests'] }, { required: ['regressions'] }],
  };
}
