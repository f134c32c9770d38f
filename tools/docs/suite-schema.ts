/** The JSON Schema of suite files, for editors: `docs/suite.schema.json`, generated from the validator. */
import { toJsonSchema } from '@valibot/to-json-schema';
import { SUITE_SCHEMA } from '../../src/cli/suite/fields.ts';

export function suiteSchema(): object {
  return {
    title: 'A faultline suite',
    ...toJsonSchema(SUITE_SCHEMA),
    anyOf: [{ required: ['tests'] }, { required: ['regressions'] }],
  };
}
