/** Decodes requests into their client-side types; the inverse of `store/requests.ts`. */
import { type Reader, readValue } from '../../../../src/index.ts';
import {
  type Comparison,
  IS,
  OPERATION,
  type Operation,
  type Transaction,
  WHAT,
} from '../../store/protocol.ts';

/** The reader is just after the request's kind. */
export function readTransaction(from: Reader): Transaction {
  const conditions: Comparison[] = [];
  for (let count = from.varint(); count > 0; count--) conditions.push(readComparison(from));
  return { if: conditions, do: readBranch(from), else: readBranch(from) };
}

function readComparison(from: Reader): Comparison {
  const [key, what, is] = [from.string(), WHAT[from.u8()]!, IS[from.u8()]!];
  return { key, what, is, to: what === 'value' ? readSized(from) : from.varint() };
}

function readBranch(from: Reader): Operation[] {
  const end = from.varint() + from.offset;
  const operations: Operation[] = [];
  while (from.offset < end) operations.push(readOperation(from));
  return operations;
}

function readOperation(from: Reader): Operation {
  switch (from.u8()) {
    case OPERATION.get:
      return { f: 'get', key: from.string(), revision: from.varint() };
    case OPERATION.range:
      return {
        f: 'range',
        from: from.string(),
        to: from.string(),
        revision: from.varint(),
        limit: from.varint(),
      };
    case OPERATION.count:
      return { f: 'count', from: from.string(), to: from.string(), revision: from.varint() };
    case OPERATION.put:
      return readPut(from);
    case OPERATION.delete:
      return { f: 'delete', key: from.string() };
    case OPERATION['delete-range']:
      return { f: 'delete-range', from: from.string(), to: from.string() };
    case OPERATION.append:
      return { f: 'append', key: from.string(), element: readSized(from) };
    case OPERATION.add:
      return { f: 'add', key: from.string(), amount: readSized(from) as number };
    case OPERATION.grant:
      return { f: 'grant', ttlMs: from.varint() };
    default:
      return { f: 'revoke', lease: from.varint() };
  }
}

function readPut(from: Reader): Operation {
  const [key, code, value] = [from.string(), from.varint(), readSized(from)];
  return code === 0
    ? { f: 'put', key, value }
    : { f: 'put', key, value, lease: code === 1 ? 'granted' : code - 1 };
}

function readSized(from: Reader): unknown {
  from.varint();
  return readValue(from);
}
