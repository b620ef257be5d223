/**
 * Gives each value of a YAML document the type of its field. YAML itself guesses the type from the
 * text, so it would turn the version 17.10 into the number 17.1. A test compares these lists with
 * the OpenAPI document.
 */
import { isObject } from '@windlass/base';
import { type Document, visit } from 'yaml';

const toSet = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** Strings, and lists of strings. */
const textFields = toSet(`add args backup backupSchedule command cpu database deployment drop host
  image imagePullSecrets key localhostProfile memory mountPath name namespace path prefix secretName
  service serviceAccountName sizeLimit storage storageClass subPath value version`);
const textMaps = toSet('annotations config labels limits nodeSelector requests');
const booleanFields = toSet(`allowPrivilegeEscalation deletionProtection optional privileged
  readOnly readOnlyRootFilesystem runAsNonRoot`);

/** A scalar whose field isn't known yet. With an anchor, it can be in several fields. */
class Untyped {
  readonly value: unknown;
  readonly text: string;

  constructor(value: unknown, text: string) {
    this.value = value;
    this.text = value === null ? '' : text;
  }
}

export function readValues(document: Document): unknown {
  visit(document, {
    Scalar: (position, node) => {
      // A symbol is the merge key.
      if (typeof node.value === 'string' || typeof node.value === 'symbol') return;
      const { value, source = '' } = node;
      node.value = position === 'key' ? source : new Untyped(value, source);
    },
  });
  return toTyped(document.toJS(), '');
}

function toTyped(value: unknown, field: string): unknown {
  if (value instanceof Untyped) return textFields.has(field) ? value.text : value.value;
  // kubectl reads YAML 1.1, which has more words for booleans.
  if (typeof value === 'string' && booleanFields.has(field)) {
    return /^(?:y|yes|on|n|no|off)$/i.test(value) ? /^(?:y|on)/i.test(value) : value;
  }
  if (Array.isArray(value)) return value.map((item) => toTyped(item, field));
  if (!isObject(value)) return value;
  const members = Object.entries(value).flatMap(([key, member]) => {
    const name = textMaps.has(field) ? 'value' : key;
    const isNull = member instanceof Untyped && member.value === null;
    if (!isNull || name === 'value') return [[key, toTyped(member, name)]];
    // As in kubectl, an empty field is unset. Only for backupSchedule is null a value.
    return name === 'backupSchedule' ? [[key, null]] : [];
  });
  return Object.fromEntries(members);
}
