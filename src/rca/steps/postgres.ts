/** Decodes PostgreSQL's frontend/backend protocol, version 3: queries as SQL, and results as rows. */
import { postgresPackets, postgresStartup } from '../../core/postgres-packets.ts';
import { byteCount } from './draft.ts';
import type { Dialogue, Frame } from './framing.ts';
import { limited, payloadText } from './payload.ts';

const ROWS_MAX = 20;
/** Leaves room for the parameters within the limit of a body. */
const STATEMENT_LENGTH_MAX = 700;
const SECRET_STATEMENT = /(\bPASSWORD\s+)E?'.*/is;

/** Reads the fields of a message. Past its end, they are zero or empty. */
class Fields {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  take(count: number): Uint8Array {
    this.#offset += count;
    return this.#bytes.subarray(this.#offset - count, this.#offset);
  }

  integer(bytes: 2 | 4): number {
    return this.take(bytes).reduce((sum, byte) => (sum << 8) | byte, 0);
  }

  string(): string {
    const length = this.#bytes.subarray(this.#offset).indexOf(0);
    return payloadText(this.take(length < 0 ? this.#bytes.length : length + 1).subarray(0, length));
  }

  /** The parameters of a Bind, or the columns of a DataRow. */
  values(): string[] {
    const values: string[] = [];
    for (let left = this.integer(2); left > 0 && !this.isAtEnd; left--) {
      const length = this.integer(4);
      values.push(length < 0 ? 'NULL' : payloadText(this.take(length)) || "''");
    }
    return values;
  }

  /** Up to an empty name. */
  pairs(nameOf: () => string): Map<string, string> {
    const pairs = new Map<string, string>();
    for (let name = nameOf(); name !== '' && name !== '\0'; name = nameOf()) pairs.set(name, this.string());
    return pairs;
  }
}

interface Packet {
  readonly type: string;
  readonly fields: Fields;
  readonly start: number;
  readonly end: number;
}

function* packetsOf(bytes: Uint8Array, offset: number): Generator<Packet> {
  for (const { body, ...packet } of postgresPackets(bytes, offset))
    yield { ...packet, fields: new Fields(body) };
}

/** Undefined for another protocol, and for an encrypted connection. */
export function postgresDialogue(sent: Uint8Array, returned: Uint8Array): Dialogue | undefined {
  const packet = postgresStartup(sent);
  if (packet === undefined) return undefined;
  const { start, end, refusals } = packet;
  const fields = new Fields(packet.body);
  const user = fields.pairs(() => fields.string()).get('user');
  if (user === undefined) return undefined;
  const key = [...packetsOf(returned, refusals)].find(({ type }) => type === 'K');
  // The server's log lines have the same process id.
  const session = key === undefined ? '' : `[${key.fields.integer(4)}] `;
  const startup: Frame = { role: 'request', start, end, title: 'startup', body: `as ${user}` };
  return {
    out: [startup, ...frontendFrames(sent, end)].map((each) => ({ ...each, title: session + each.title })),
    back: backendFrames(returned, refusals),
  };
}

/** A request is a simple query, or the messages of the extended protocol up to a Sync. */
function frontendFrames(bytes: Uint8Array, offset: number): Frame[] {
  const frames: Frame[] = [];
  const [statements, portals] = [new Map<string, string>(), new Map<string, string>()];
  let [executed, prepared]: [string[], string[]] = [[], []];
  const add = (role: Frame['role'], text: string, end: number) => {
    const [title = '', ...rest] = limited(text.replace(SECRET_STATEMENT, '$1…')).split(' ');
    frames.push({ role, start: frames.at(-1)?.end ?? offset, end, title, body: rest.join(' ') });
  };
  for (const { type, fields, start, end } of packetsOf(bytes, offset)) {
    if (type === 'Q') add('request', fields.string() || '(empty query)', end);
    else if (type === 'P') {
      const [name, sql] = [fields.string(), fields.string()];
      statements.set(name, sql);
      prepared.push(`prepare ${sql}`);
    } else if (type === 'B') {
      const [portal, sql] = [fields.string(), statements.get(fields.string()) ?? '(unknown statement)'];
      fields.take(2 * fields.integer(2));
      const values = fields.values();
      portals.set(portal, values.length === 0 ? sql : `${shortened(sql)} [${values.join(', ')}]`);
    } else if (type === 'E') executed.push(portals.get(fields.string()) ?? '(unknown portal)');
    else if (type === 'S' || type === 'F') {
      const other = type === 'S' ? 'Sync' : 'FunctionCall';
      add('request', executed.join('; ') || prepared.join('; ') || other, end);
      [executed, prepared] = [[], []];
    } else if (type === 'p') add('data', 'password', end);
    else if (type === 'X') add('data', 'Terminate', end);
    else if (type === 'd') add('data', `CopyData (${byteCount(end - start - 5)})`, end);
    else if (type === 'c' || type === 'f') add('data', type === 'c' ? 'CopyDone' : 'CopyFail', end);
  }
  return frames;
}

function shortened(sql: string): string {
  const half = STATEMENT_LENGTH_MAX / 2;
  const safe = sql.replace(SECRET_STATEMENT, '$1…');
  return safe.length > STATEMENT_LENGTH_MAX ? `${safe.slice(0, half)}…${safe.slice(-half)}` : safe;
}

/** A response ends with ReadyForQuery, a fatal error or the start of replication. */
function backendFrames(bytes: Uint8Array, offset: number): Frame[] {
  const frames: Frame[] = [];
  let [results, rows]: [string[], string[]] = [[], []];
  let isStreaming = false;
  const add = (role: Frame['role'], text: string, end: number) =>
    frames.push({ role, start: frames.at(-1)?.end ?? offset, end, title: limited(text), body: '' });
  const respond = (end: number) => {
    add(isStreaming ? 'data' : 'response', [...results, ...rows].join('; ') || 'ready', end);
    [results, rows, isStreaming] = [[], [], false];
  };
  for (const { type, fields, start, end } of packetsOf(bytes, offset)) {
    if (type === 'D' && rows.length <= ROWS_MAX)
      rows.push(rows.length === ROWS_MAX ? '…' : `(${fields.values().join(', ')})`);
    else if (type === 'C') {
      const tag = fields.string();
      results.push(tag.startsWith('SELECT ') ? rows.join(' ') || 'no rows' : [tag, ...rows].join(' '));
      rows = [];
    } else if (type === 'E') {
      const error = fields.pairs(() => String.fromCharCode(...fields.take(1)));
      const severity = error.get('V') ?? error.get('S');
      results.push(`${severity} ${error.get('C')}: ${error.get('M')}`);
      if (severity !== 'ERROR') respond(end);
    } else if (type === 'Z') respond(end);
    else if (type === 'W') {
      add('response', 'streaming', end);
      isStreaming = true;
    } else if (type === 'd' && isStreaming) add('data', `CopyData (${byteCount(end - start - 5)})`, end);
    else if (type === 'A') {
      fields.integer(4);
      add('data', `NOTIFY ${fields.string()} ${fields.string()}`.trim(), end);
    } else if (type === 'R' && fields.integer(4) !== 0) add('data', 'authentication', end);
  }
  return frames;
}
