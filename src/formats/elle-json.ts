/**
 * Jepsen operations as JSON, as elle-cli reads them: an array or a sequence of objects. Times are optional,
 * as is `f` for transactions; keywords may keep their colon.
 */

import type { OpFields } from '../store/op-parser.ts';
import { fieldNamed } from './field-names.ts';
import type { HistoryFormat } from './format.ts';
import { firstJsonObject, readJsonItems } from './json-items.ts';
import { addFirstRecord } from './wrapper.ts';

export const elleJson: HistoryFormat = {
  title: 'Jepsen operations as JSON',
  about: "Jepsen's operations as JSON (elle-cli): a list of objects, or one after another",
  extensions: ['.json'],
  realtime: true,
  isInOrder: true,

  detect(head) {
    return /^\s*(\[\s*\]\s*$|(\[\s*)?\{\s*"(?:[^"\\]|\\.)*"\s*:)/.test(head);
  },

  read(window, sink) {
    let isFirst = true;
    readJsonItems(window, sink, (fields, isLast) => {
      if (isFirst) addFirstRecord(withoutColons(fields), sink, isLast);
      else sink.add(withoutColons(fields));
      isFirst = false;
    });
  },
};

export const porcupineJson: HistoryFormat = {
  ...elleJson,
  title: 'call/return records',
  about: "JSON call/return records, as Porcupine's Operation: ClientId, Input, Call, Output, Return",
  extensions: [],

  detect(head) {
    const fields = Object.keys(firstJsonObject(head.replace(/^\s*\[/, '')) ?? {}).map(fieldNamed);
    return fields.includes('start') && fields.includes('end') && !fields.includes('time');
  },
};

/** Only for fields that are keywords in Jepsen; a key or value keeps its leading colon. */
function withoutColons(fields: OpFields): OpFields {
  const { type, process, f, value, error } = fields;
  // There is usually none, and checking is cheaper than copying.
  const isPlain = ![type, process, f, error].some(hasColon) && !hasMicroOpWithColon(value);
  if (isPlain) return fields;
  const plain: Record<string, unknown> = { ...fields };
  for (const name of ['type', 'process', 'f', 'error']) if (name in plain) plain[name] = nameOf(plain[name]);
  if (Array.isArray(value)) plain.value = value.map(microOpOf);
  return plain;
}

function hasColon(name: unknown): name is string {
  return typeof name === 'string' && name.startsWith(':');
}

function hasMicroOpWithColon(value: unknown): boolean {
  return Array.isArray(value) && value.some((micro) => Array.isArray(micro) && hasColon(micro[0]));
}

function nameOf(name: unknown): unknown {
  return hasColon(name) ? name.slice(1) : name;
}

/** `[":append", 1, 2]` */
function microOpOf(micro: unknown): unknown {
  return Array.isArray(micro) && micro.length >= 2 ? [nameOf(micro[0]), ...micro.slice(1)] : micro;
}
