/** Finds the DNS names in a text that include a namespace, such as `db-0.db.prod.svc.cluster.local`. */

export interface HostName {
  /** Undefined if a variable stands for it, or if the name is only a domain. */
  readonly service: string | undefined;
  readonly namespace: string;
  /** The offset of the namespace in the text. */
  readonly index: number;
  /**
   * `full` names have `.svc`. The others may be something else: an `address` is what a URL, a connection
   * string or a host's variable connects to, a `host` stands where host names do, and a `word` is neither.
   */
  readonly form: 'full' | 'address' | 'host' | 'word';
  readonly isInComment: boolean;
}

const DOTTED = /(?<![\w-])[\w-]+(?:\.[\w-]+)+|(?<=[)}]\.)[\w-]+/g;
/** Such as `host: ` or `-h `, at the end of the text before a name. */
const HOST_FIELD = /((host(name)?|addr(ess)?|server|endpoint)s?["']?\s?[:=]\s*|\s(-h|--host) )["']?$/i;
/** The start of a connection string, as in `user=app host=`, `psql -h ` or `app@tcp(`. */
const CONNECTION_STRING = /((^|[\s;"'?&-])(host|server)=|\s(-h|--host) |@tcp\()$/i;
/** In these URLs, a file, a bucket or a trust domain takes the place of the host. */
const HOSTLESS_URL = /\b(file|unix|sqlite3?|s3a?|gs|spiffe):\/\/$/i;
/** What follows a name in a URL if the name is the whole host, and not a user or the start of a template. */
const END_OF_HOST = /^(?![^\s/,"']*@)\.?($|[\s:/?#,;"')<])/;
const LABEL = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/i;
/** Common top-level domains and file extensions. */
const NO_NAMESPACE = new RegExp(
  '^(\\d+|com|org|net|io|edu|gov|info|cloud|co|ai|de|uk|eu|cn|fr|local(host|domain)?|lan|example|invalid|' +
    'sock|conf|cfg|log|pid|ya?ml|json|xml|[jt]s|py|go|rb|sh|java|php|html?)$',
);
/** How much of the text around a name decides its form. */
const CONTEXT_CHARS = 200;

/** `isHostValue`: the whole text is the value of a variable such as `DB_HOST`. */
export function hostNamesIn(text: string, isHostValue = false): HostName[] {
  return [...text.matchAll(DOTTED)].flatMap(({ 0: name, index: start }): HostName | [] => {
    const before = text.slice(Math.max(0, start - CONTEXT_CHARS), start).replace(/^.*\n/s, '');
    const after = text.slice(start + name.length, start + name.length + CONTEXT_CHARS);
    const hasPort = /^\.?:\d/.test(after);
    const labels = name.toLowerCase().split('.');
    const end = labels.findLastIndex(
      (label, i) => label === 'svc' || labels.slice(i, i + 2).join() === 'pod,cluster',
    );
    const at = (end < 0 ? labels.length : end) - 1;
    // The first label may be the name of a variable, or the rest of a label that starts with one.
    const startsInVariable = /[$%})]$/.test(before);
    if (at < 0 || (at === 0 && startsInVariable) || !LABEL.test(labels[at]!)) return [];
    const isFile = /(^|[^/])\/$/.test(before) && !hasPort;
    const isBare = at === 0 && !before.endsWith('.') && labels[2] !== 'cluster';
    const isKey = /^( ?=|: )/.test(after);
    if (end < 0 ? isFile || isKey : isBare) return [];
    const isInUrl = /:\/\/([^\s/]*[@,])?$/.test(before);
    const isItem = /(^|[=,])$/.test(before) && !text.includes('\n');
    const isConnectedTo = isInUrl
      ? !HOSTLESS_URL.test(before)
      : CONNECTION_STRING.test(before) && !text.trim().includes('\n');
    const isAddress =
      (isConnectedTo && END_OF_HOST.test(after)) ||
      (hasPort && (isInUrl || isItem)) ||
      (isHostValue && name === text);
    const isPodName = at === 2 && /-\d+$/.test(labels[0]!);
    const isHost = at < 2 ? hasPort || isInUrl || HOST_FIELD.test(before) : isPodName;
    return {
      service: at === 1 && startsInVariable ? undefined : labels[at - 1],
      namespace: labels[at]!,
      index: start + labels.slice(0, at).reduce((sum, label) => sum + label.length + 1, 0),
      form: end >= 0 ? 'full' : isAddress && (at === 1 || isPodName) ? 'address' : isHost ? 'host' : 'word',
      isInComment: /^\s*(#|\/\/)/.test(before),
    };
  });
}

/** Whether the last label of a short name may be a namespace. A guess, for when no cluster can tell. */
export function mayBeNamespace(label: string): boolean {
  return !NO_NAMESPACE.test(label);
}

/** The variables that stand for a namespace, as in `db.$(NS).svc`. */
export function namespaceVariablesIn(text: string): string[] {
  return [...text.matchAll(/\.\$[({]?(\w+)[)}]?\.svc\b/g)].map(([, name]) => name!);
}
