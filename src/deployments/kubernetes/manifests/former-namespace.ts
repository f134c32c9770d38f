/**
 * Replaces the namespace for which the manifests were written in their texts. A name such as `db.prod.svc`
 * would otherwise reach the user's real application.
 */
import type { ClusterFacts } from './application.ts';
import { type Findings, SHARED_NAMESPACE } from './findings.ts';
import { fixedAddressesOf } from './host-access.ts';
import { type HostName, hostNamesIn, mayBeNamespace, namespaceVariablesIn } from './host-names.ts';
import { type Manifest, namesOf, ofKind, titleOf } from './manifest.ts';
import { mayNameOwnNamespace, OWN_NAMESPACE_VARIABLE } from './namespace-variables.ts';
import { type Text, textsOf } from './texts.ts';

const DEFAULT = 'default';
const LABEL = /^[a-z0-9-]+$/;
const NAMESPACE_VARIABLE = /namespace|(^|_)ns$/i;
/** Every pod may use them anyway. */
const CLUSTER_SERVICES = ['kubernetes.default', 'kube-dns.kube-system', 'coredns.kube-system'];
const HOST_VARIABLE = /(host(name)?|addr(ess)?|server|endpoint)$/i;
/** A flag or a shell variable, and its value. */
const ASSIGNMENT = /((?:--[\w.-]{0,40}namespace[= ]|\w{0,40}NAMESPACE=)["']?)([a-z0-9-]+)(?![\w.-])/g;

export class FormerNamespace {
  readonly name: string;
  readonly #manifests: readonly Manifest[];
  readonly #findings: Findings;
  readonly #services: readonly string[];
  readonly #texts: readonly (Text & { readonly hosts: readonly HostName[] })[];
  /** The variables that complete DNS names. */
  readonly #variables: ReadonlySet<string>;

  constructor(manifests: readonly Manifest[], findings: Findings) {
    this.#manifests = manifests;
    this.#findings = findings;
    this.#services = namesOf(manifests, 'Service');
    this.#texts = textsOf(manifests)
      .filter((text) => !findings.isVerbatim(text.name || qualifiedName(text), qualifiedName(text)))
      .map((text) => ({
        ...text,
        hosts: hostNamesIn(text.value, HOST_VARIABLE.test(text.name)),
      }));
    this.#variables = new Set(this.#texts.flatMap(({ value }) => namespaceVariablesIn(value)));
    this.name = this.#declared() ?? this.#inferred() ?? DEFAULT;
  }

  #declared(): string | undefined {
    const [first, ...others] = this.#manifests.filter(({ object }) => object.metadata.namespace);
    const name = first?.object.metadata.namespace;
    for (const manifest of others.filter(({ object }) => object.metadata.namespace !== name))
      this.#findings.reject(
        { manifest, path: ['metadata', 'namespace'] },
        `is in the namespace "${manifest.object.metadata.namespace}", and ${titleOf(first!)} in "${name}"; ` +
          'a run has only one namespace',
        { omit: titleOf(manifest) },
      );
    return name;
  }

  /** Many charts put the namespace only into the names of their own Services. */
  #inferred(): string | undefined {
    const ofHosts = this.#texts
      .flatMap(({ hosts }) => hosts)
      .filter((host) => this.#isDefined(host) && !host.isInComment && this.#mayHaveNamespace(host))
      // The cluster need not have the namespace for which the manifests were written.
      .filter(({ form, namespace }) => form === 'full' || mayBeNamespace(namespace))
      .filter(({ service, namespace }) => !this.#findings.isSharedSecretly(`${service}.${namespace}`))
      .map(({ namespace }) => namespace);
    const ofVariables = this.#texts
      .filter(
        (text) =>
          this.#completesNames(text) || (OWN_NAMESPACE_VARIABLE.test(text.name) && LABEL.test(text.value)),
      )
      .map(({ value }) => value);
    const [sole, ...others] = new Set([...ofHosts, ...ofVariables].filter((each) => each !== DEFAULT));
    return others.length === 0 ? sole : undefined;
  }

  #isDefined({ service }: HostName): boolean {
    return this.#services.includes(service ?? '');
  }

  /** In `db-0.db`, the last label is a Service. */
  #mayHaveNamespace({ form, namespace }: HostName): boolean {
    return form === 'full' || (form !== 'word' && !this.#services.includes(namespace));
  }

  #completesNames({ name, value }: Text): boolean {
    return this.#variables.has(name) && LABEL.test(value);
  }

  /** Many systems have a namespace "default" of their own. */
  #keepsDefault(name: string, { manifest }: Text): boolean {
    if (this.name !== DEFAULT || this.#variables.has(name)) return false;
    if (mayNameOwnNamespace(name, manifest, this.#manifests)) return false;
    const where = manifest.object.kind === 'Secret' ? titleOf(manifest) : name;
    this.#findings.note(`"${DEFAULT}" is not taken for a Kubernetes namespace in`, where);
    return true;
  }

  /** Changes the texts of the manifests. Without a fence, it is unsafe to keep a value that is in doubt. */
  replaceBy(namespace: string, { isFenced, namespaces }: ClusterFacts): void {
    for (const text of this.#texts) {
      const isNamed = NAMESPACE_VARIABLE.test(text.name) || this.#completesNames(text);
      const isFormer = (name: string, value: string): boolean =>
        value === this.name && !(isFenced && this.#keepsDefault(name, text));
      const isWhole = isNamed && isFormer(text.name, text.value.trim());
      if (!isWhole && this.#completesNames(text) && !this.#allowIfShared(text, text.value))
        this.#reject(text, text.value);
      const replaced = isWhole
        ? namespace
        : text.hosts
            .filter((host) => this.#isReplaced(host, text, namespaces))
            .reduceRight(
              (value, { index, namespace: old }) =>
                value.slice(0, index) + namespace + value.slice(index + old.length),
              text.value,
            )
            .replace(ASSIGNMENT, (whole, start, value) =>
              isFormer(start.split(/[= ]/)[0], value) ? start + namespace : whole,
            );
      if (replaced === text.value) continue;
      text.replace(replaced);
      this.#findings.note(
        `the run's namespace replaces "${this.name}" in these values (to keep one, list it under "verbatim")`,
        qualifiedName(text),
      );
    }
  }

  /** Rejects a name of another namespace. */
  #isReplaced(host: HostName, text: Text, namespaces: ClusterFacts['namespaces']): boolean {
    const { service, namespace, form, isInComment } = host;
    const name = service === undefined ? namespace : `${service}.${namespace}`;
    if (CLUSTER_SERVICES.includes(name)) return false;
    const isDefined = this.#isDefined(host);
    const isOwn = namespace === this.name || (namespace === DEFAULT && isDefined);
    const isOwnName = isOwn && (isDefined || (form !== 'word' && !this.#services.includes(namespace)));
    const isName = isOwnName || this.#mayHaveNamespace(host);
    if (!isName) return false;
    if (isOwn && !this.#findings.isSharedSecretly(name)) return true;
    if (isOwn) this.#allow(name);
    else if (!isInComment && (form !== 'host' || isDefined) && !this.#allowIfShared(text, name)) {
      if (form === 'full' || namespaces?.includes(namespace)) this.#reject(text, name);
      else if (namespaces === undefined && mayBeNamespace(namespace))
        this.#reject(text, name, " (a guess, because the cluster's namespaces could not be listed)");
    }
    return false;
  }

  /** `name` is `SERVICE.NAMESPACE`, or a namespace. */
  #allow(name: string): void {
    this.#findings.allowDestination(name.includes('.') ? name : SHARED_NAMESPACE + name);
  }

  #allowIfShared(text: Text, name: string): boolean {
    if (this.#findings.isSharedSecretly(SHARED_NAMESPACE + name.split('.').at(-1))) return true;
    const isShared = this.#findings.isShared(shareEntry(text, name)) || this.#findings.isSharedSecretly(name);
    if (isShared) this.#allow(name);
    return isShared;
  }

  #reject(text: Text, name: string, doubt = ''): void {
    const predicate =
      text.manifest.object.kind === 'Secret'
        ? `refers to another namespace in its key "${text.name}"`
        : `refers to ${name}, which is outside its namespace`;
    this.#findings.reject(text, predicate + doubt, {
      share: shareEntry(text, name),
      verbatim: qualifiedName(text),
    });
  }

  /** The run's Services get new addresses, so a fixed one still leads to the real Service. */
  rejectFixedAddresses(): void {
    for (const service of ofKind(this.#manifests, 'Service'))
      for (const address of fixedAddressesOf(service.object))
        for (const text of this.#texts.filter(({ value }) => value.includes(address)))
          if (text.value.split(address.includes(':') ? /[^\da-f:]/ : /[^\d.]/).includes(address))
            this.#findings.reject(text, `has the cluster IP of ${titleOf(service)}; use the Service's name`);
  }
}

/** Such as `Pod/api.DB_HOST`, or `Pod/api.command` for a text without a name. */
function qualifiedName({ manifest, name, path }: Text): string {
  return `${titleOf(manifest)}.${name || path.findLast((key) => typeof key === 'string')}`;
}

/** No message may show a name that comes from a Secret. */
function shareEntry({ manifest: { object }, name: key }: Text, name: string): string {
  return object.kind === 'Secret' ? `${object.metadata.name}.${key}` : name;
}
