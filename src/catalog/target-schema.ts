/** The shape of a target file in YAML. */

import * as v from 'valibot';
import { flag, integerFrom, listOf, strictFields, text } from '../core/schema.ts';
import type { Installation } from '../target/server-target.ts';
import type {
  NodeDescription,
  NodeList,
  SettingDescription,
  StartValues,
  TargetDescription,
} from '../target/target-description.ts';
import { type Fields, oneOf, port, scalar } from './client-schema.ts';
import { CLUSTER_FIELDS, words } from './cluster-fields.ts';
import { isReadyMade, READY_MADE_FIELDS } from './ready-made-roles.ts';
import { RECOVERY_FIELDS } from './recovery-fields.ts';
import { CLIENT_COMMAND, LIFE_CYCLE } from './server.ts';
import { SHORT_FORM_FIELDS } from './short-form.ts';

const names = v.optional(listOf(text));

const NODE = {
  run: words,
  count: v.optional(integerFrom(1)),
  ports: v.optional(listOf(port)),
  environment: v.optional(v.record(v.string(), scalar)),
  workingDirectory: v.optional(text),
  files: v.optional(v.record(v.string(), v.string())),
  prepare: v.optional(listOf(words)),
  beside: v.optional(listOf(words)),
  ready: v.optional(v.pipe(text, v.regex(/^[A-Z]+ \//, 'a method and a path, such as "GET /health"'))),
  ...LIFE_CYCLE,
  refusesRoot: v.optional(flag),
  runtime: v.optional(v.picklist(['native'])),
  nativeFallback: v.optional(v.boolean()),
  disk: v.optional(v.picklist(['ext4', 'posix'])),
  tornSectors: v.optional(flag),
};

const OWN_ROLE = strictFields({
  ...NODE,
  after: names,
  image: v.optional(text),
} satisfies Fields<NodeDescription>);

const READY_MADE_ROLE = strictFields({ ...READY_MADE_FIELDS, after: names });
const ANY_ROLE = v.union([OWN_ROLE, READY_MADE_ROLE]);
/** The JSON Schema is generated without a value, and gets both forms. */
const ROLE = v.lazy((role) =>
  role === undefined ? ANY_ROLE : isReadyMade(role) ? READY_MADE_ROLE : OWN_ROLE,
);

const LIST = strictFields({
  each: text,
  join: v.optional(v.string()),
  role: v.optional(text),
  others: v.optional(flag),
} satisfies Fields<NodeList>);

const START = strictFields({
  default: scalar,
  first: v.optional(scalar),
  rejoin: v.optional(scalar),
} satisfies Fields<StartValues>);

const value = v.union([v.string(), v.number()], 'a string or a number');
const SETTING = strictFields({
  default: value,
  doc: v.optional(text),
  choices: v.optional(listOf(value)),
} satisfies Fields<SettingDescription>);

const COMMON = {
  name: v.optional(text),
  summary: v.optional(v.string()),
  install: v.optional(
    strictFields({
      ...{ programs: names, packages: names, from: v.optional(text), image: v.optional(text) },
    } satisfies Fields<Installation>),
  ),
  settings: v.optional(
    v.record(
      v.string(),
      oneOf({ string: v.string(), number: v.number(), object: SETTING }, 'a string or a number'),
    ),
  ),
  lists: v.optional(v.record(v.string(), LIST)),
  starts: v.optional(v.record(v.string(), START)),
  versions: v.optional(listOf(value)),
  ...RECOVERY_FIELDS,
  ...CLUSTER_FIELDS,
  survivesLostDisks: v.optional(flag),
  privateRoot: v.optional(flag),
  mayChange: names,
  tests: v.optional(words),
};

/** `client-problems.ts` checks each description. */
export const CLIENTS: v.GenericSchema = v.record(
  v.string(),
  v.lazy((client) =>
    typeof client === 'object' && client !== null && 'command' in client ? CLIENT_COMMAND : v.object({}),
  ),
);

/** The forms of a target file, without and with roles, and with `use` at the top. */
export function targetSchemas(
  anyClients: v.GenericSchema,
  shortForm = SHORT_FORM_FIELDS,
): Record<'uniform' | 'withRoles' | 'readyMade', v.GenericSchema> {
  const clients = v.optional(anyClients);
  const uniform = { ...NODE, clients, ...shortForm, ...COMMON };
  const withRoles = {
    roles: v.record(v.string(), ROLE),
    clientRole: v.optional(text),
    workingDirectory: NODE.workingDirectory,
    clients,
    ...shortForm,
    ...COMMON,
    ...LIFE_CYCLE,
  };
  ({ ...uniform, ...withRoles }) satisfies Fields<TargetDescription>;
  const readyMade = strictFields({ ...READY_MADE_FIELDS, clients, ...shortForm, ...COMMON });
  return { uniform: strictFields(uniform), withRoles: strictFields(withRoles), readyMade };
}
