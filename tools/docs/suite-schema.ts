/** The JSON Schema of suite files, for editors: `docs/suite.schema.json`, generated from the validator. */
import { Catalog } from '../../src/catalog.ts';
import type { OptionSpecs } from '../../src/cli/options/option.ts';
import { FAULT_OPTIONS, LOAD_OPTIONS } from '../../src/cli/options/scenario-options.ts';
import { SUITE_SCHEMA } from '../../src/cli/suite/fields.ts';
import { ALL, DRAWN, RANDOM } from '../../src/cli/suite/suite-file.ts';
import { groupOf } from '../../src/run/resolve/resolve-faults.ts';
import { DURATION_PATTERN, type JsonSchema, jsonSchemaOf, schemasIn } from './json-schema.ts';

/** No bundled name has one of these characters, and every path and Maelstrom command has one. */
const PATH = '[./:]';
const OPTIONS: OptionSpecs = { ...LOAD_OPTIONS, ...FAULT_OPTIONS };

export async function suiteSchema(): Promise<JsonSchema> {
  const schema = jsonSchemaOf(SUITE_SCHEMA, DURATION_PATTERN);
  const test = (schema.properties!.tests as JsonSchema).items as JsonSchema;
  const kinds: Readonly<Record<string, string>> = {
    targets: 'target',
    except: 'bundledTarget',
    workloads: 'workload',
    nemeses: 'nemesis',
    on: 'deployment',
  };
  for (const [name, field] of Object.entries(test.properties as Record<string, JsonSchema>)) {
    const kind = kinds[name] ?? OPTIONS[name]?.plugin;
    for (const text of schemasIn(field).filter(({ type }) => type === 'string')) {
      if (kind !== undefined) text.allOf = [{ $ref: `#/$defs/${kind}` }];
      else if (OPTIONS[name]?.takes === 'TIME') text.pattern = DURATION_PATTERN;
    }
  }
  return {
    title: 'A faultline suite',
    ...schema,
    anyOf: [{ required: ['tests'] }, { required: ['regressions'] }],
    $defs: await nameSchemas(new Catalog()),
  };
}

async function nameSchemas(catalog: Catalog): Promise<Record<string, JsonSchema>> {
  const groups = (await catalog.all('nemesis')).flatMap(({ needs }) => needs.map(groupOf));
  const targets = catalog.names('target');
  return {
    target: nameOrPath([ALL, ...targets, ...catalog.names('server')]),
    bundledTarget: { enum: targets },
    // A user's target may define workloads under any name, so these names are only suggestions.
    workload: { anyOf: [{ enum: [ALL, ...catalog.names('workload')] }, { type: 'string' }] },
    nemesis: namesOrPaths([...catalog.names('nemesis'), ...groups, ALL, 'none', RANDOM, DRAWN]),
    deployment: nameOrPath(catalog.names('deployment')),
    checker: namesOrPaths(catalog.names('checker')),
  };
}

function nameOrPath(names: readonly string[], pattern = PATH): JsonSchema {
  return { anyOf: [{ enum: [...new Set(names)] }, { pattern }] };
}

/** As on the command line, one text may list several names with commas. */
function namesOrPaths(names: readonly string[]): JsonSchema {
  const name = `(${[...new Set(names)].join('|')})`;
  return nameOrPath(names, `${PATH}|^${name}( *, *${name})+$`);
}
