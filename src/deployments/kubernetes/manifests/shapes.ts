/** The fields of manifests that the isolation reads or changes. The API server validates all others. */
import * as v from 'valibot';
import type { Path } from '../../../core/schema.ts';

const text = v.string('a string');
const integer = v.pipe(v.number('an integer'), v.integer('an integer'), v.minValue(0, 'at least 0'));
const optionalText = v.optional(text);
const optionalFlag = v.optional(v.boolean('true or false'));
const isNoList = v.custom<object>((input) => !Array.isArray(input), 'a map');

/** Valibot would accept a list as an object. */
function map<Entries extends v.ObjectEntries>(entries: Entries) {
  const fields = v.looseObject(entries, 'a map');
  return v.pipe(isNoList as v.GenericSchema, fields) as unknown as typeof fields;
}

function part<Entries extends v.ObjectEntries>(entries: Entries) {
  return v.optional(map(entries));
}

function list<Item extends v.GenericSchema>(item: Item) {
  return v.optional(v.array(item, 'a list'));
}

const texts = v.optional(v.record(v.string(), text, 'a map'));
const METADATA = { labels: texts, annotations: texts };
const NAMED = map({ name: optionalText, optional: optionalFlag });
const KEY = part({ ...NAMED.entries, key: text });
const ITEMS = { ...NAMED.entries, items: list(map({ key: text })) };

const SELECTOR = map({
  matchLabels: texts,
  matchExpressions: list(map({ key: text, operator: text, values: list(text) })),
});

const CONTAINER = map({
  name: text,
  image: optionalText,
  command: list(text),
  args: list(text),
  env: list(
    map({ name: text, value: optionalText, valueFrom: part({ configMapKeyRef: KEY, secretKeyRef: KEY }) }),
  ),
  envFrom: list(map({ configMapRef: v.optional(NAMED), secretRef: v.optional(NAMED) })),
  ports: list(map({ containerPort: integer, name: optionalText, protocol: optionalText })),
  volumeMounts: list(map({ name: text })),
  securityContext: part({ privileged: optionalFlag, capabilities: part({ add: list(text) }) }),
});

const CLAIM = map({
  metadata: part({ ...METADATA, name: optionalText }),
  spec: map({
    storageClassName: optionalText,
    accessModes: list(text),
    resources: part({ requests: part({}) }),
  }),
});

const VOLUME = map({
  name: text,
  configMap: part(ITEMS),
  secret: part({ ...ITEMS, secretName: optionalText }),
  projected: part({ sources: list(map({ configMap: part(ITEMS), secret: part(ITEMS) })) }),
  persistentVolumeClaim: part({ claimName: text }),
  ephemeral: part({ volumeClaimTemplate: CLAIM }),
});

const TERM = map({ namespaces: list(text), namespaceSelector: v.optional(SELECTOR) });
const AFFINITY = part({
  requiredDuringSchedulingIgnoredDuringExecution: list(TERM),
  preferredDuringSchedulingIgnoredDuringExecution: list(map({ podAffinityTerm: TERM })),
});

const POD = map({
  metadata: part(METADATA),
  spec: map({
    containers: v.array(CONTAINER, 'a list'),
    initContainers: list(CONTAINER),
    volumes: list(VOLUME),
    serviceAccountName: optionalText,
    serviceAccount: optionalText,
    imagePullSecrets: list(NAMED),
    affinity: part({ podAffinity: AFFINITY, podAntiAffinity: AFFINITY }),
  }),
});

const REPLICATED = { replicas: v.optional(integer), template: POD };
const JOB = map({ template: POD, suspend: optionalFlag });
const PEERS = list(map({ namespaceSelector: v.optional(SELECTOR) }));
const PORT = v.union([integer, text], 'a number or a name');

const SHAPES = {
  ConfigMap: map({ data: texts, binaryData: texts }),
  CronJob: map({ spec: map({ jobTemplate: map({ metadata: part(METADATA), spec: JOB }) }) }),
  Deployment: map({ spec: map(REPLICATED) }),
  Job: map({ spec: JOB }),
  NetworkPolicy: map({
    spec: map({
      podSelector: v.optional(SELECTOR),
      policyTypes: list(text),
      ingress: list(map({ from: PEERS })),
      egress: list(map({ to: PEERS })),
    }),
  }),
  PersistentVolumeClaim: CLAIM,
  Pod: POD,
  ReplicaSet: map({ spec: map(REPLICATED) }),
  Role: map({ rules: list(map({ resources: list(text), verbs: list(text) })) }),
  RoleBinding: map({ subjects: list(map({ kind: text, name: text, namespace: optionalText })) }),
  Secret: map({ data: texts, stringData: texts }),
  Service: map({
    spec: map({
      type: optionalText,
      clusterIP: optionalText,
      clusterIPs: list(text),
      selector: texts,
      ports: list(map({ port: integer, targetPort: v.optional(PORT), protocol: optionalText })),
    }),
  }),
  ServiceAccount: map({ imagePullSecrets: list(NAMED) }),
  StatefulSet: map({
    spec: map({
      ...REPLICATED,
      ordinals: part({ start: v.optional(integer) }),
      volumeClaimTemplates: list(CLAIM),
    }),
  }),
};

/** What every object has, whether or not the run creates it. */
const HEAD = map({
  apiVersion: text,
  kind: text,
  metadata: map({
    name: text,
    namespace: optionalText,
    ownerReferences: list(map({ kind: text, name: text })),
  }),
});
const LABELLED = map({ metadata: map(METADATA) });

export type ShapedKind = keyof typeof SHAPES;
export type Resource = v.InferOutput<typeof HEAD> & v.InferOutput<typeof LABELLED>;
export type ResourceOf<K extends ShapedKind> = Resource & v.InferOutput<(typeof SHAPES)[K]>;
export type PodShape = v.InferOutput<typeof POD>;
export type ContainerShape = v.InferOutput<typeof CONTAINER>;
export type ClaimShape = v.InferOutput<typeof CLAIM>;
export type SelectorShape = v.InferOutput<typeof SELECTOR>;

export interface Misshape {
  readonly path: Path;
  /** The predicate never quotes the value, which may be a secret. */
  readonly predicate: string;
}

export function headProblems(object: unknown): Misshape[] {
  return problemsOf(HEAD, object);
}

export function bodyProblems(object: Resource): Misshape[] {
  const shape = Object.hasOwn(SHAPES, object.kind) ? SHAPES[object.kind as ShapedKind] : LABELLED;
  return [...new Set([LABELLED, shape])].flatMap((each) => problemsOf(each, object));
}

function problemsOf(schema: v.GenericSchema, object: unknown): Misshape[] {
  return (v.safeParse(schema, object).issues ?? []).map(({ path = [], input, message }) => {
    const needsQuotes = message === 'a string' && ['number', 'boolean'].includes(typeof input);
    return {
      path: path.map(({ key }) => key as string | number),
      predicate: input === undefined ? 'is missing' : `must be ${message}${needsQuotes ? '; quote it' : ''}`,
    };
  });
}
