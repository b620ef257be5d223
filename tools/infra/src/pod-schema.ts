/** Reduces the OpenAPI document of an API server to the JSON Schema of a pod. */

/** The parts of Kubernetes' schemas that are read. */
export type OpenapiSchema = {
  readonly description?: string;
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, OpenapiSchema>>;
  readonly additionalProperties?: OpenapiSchema;
  readonly items?: OpenapiSchema;
  readonly allOf?: readonly OpenapiSchema[];
  readonly $ref?: string;
};

const root = 'io.k8s.api.core.v1.PodSpec';
/** A template can't have the first. The second is an old name of `serviceAccountName`. */
const omittedPodFields: ReadonlySet<string> = new Set(['ephemeralContainers', 'serviceAccount']);

/** Types that aren't objects with fields. */
const scalars: Readonly<Record<string, object>> = {
  Quantity: { type: 'string', format: 'quantity' },
  IntOrString: { type: ['integer', 'string'] },
  // Before Kubernetes 1.34, the metadata of a claim's template has `creationTimestamp: null`.
  Time: { type: ['string', 'null'] },
  FieldsV1: { type: 'object' },
};

/** The text of a module. Each field has a line, so that the difference between two versions is easy to review. */
export function formatPodSchema(
  schemas: Readonly<Record<string, OpenapiSchema>>,
  version: string,
): string {
  const types: string[] = [];
  // The loop also visits the names that it adds.
  const names = new Set([root]);
  for (const name of names) {
    const { properties = {}, required } = schemas[name] ?? {};
    const fields = Object.entries(properties)
      .filter(([field]) => name !== root || !omittedPodFields.has(field))
      .map(([field, schema]) => `    ${field}: ${JSON.stringify(reduce(schema, names))},\n`);
    const list = required === undefined ? '' : ` required: ${JSON.stringify(required)},`;
    const head = `type: "object", additionalProperties: false,${list}`;
    types.push(`  ${shorten(name)}: { ${head} properties: {\n${fields.join('')}  } },\n`);
  }
  return [
    `// Generated from the OpenAPI document of Kubernetes ${version} (Apache-2.0). Do not edit.\n`,
    '// See docs/internals/add-a-pod-field.md.\n',
    `export const podSchema = {\n${types.toSorted().join('')}} as const;\n`,
  ].join('');
}

/** Drops defaults, which a validator would fill in. Adds the types that it refers to to `names`. */
function reduce(schema: OpenapiSchema, names: Set<string>): object {
  const { type, items, additionalProperties, allOf } = schema;
  const description = schema.description && toFirstSentence(schema.description);
  const target = (allOf?.[0] ?? schema).$ref?.split('/').at(-1);
  if (target !== undefined) {
    const scalar = scalars[shorten(target)];
    if (scalar === undefined) names.add(target);
    return { ...(scalar ?? { $ref: shorten(target) }), description };
  }
  return {
    type,
    enum: schema.enum,
    items: items && reduce(items, names),
    additionalProperties: additionalProperties && reduce(additionalProperties, names),
    description,
  };
}

function shorten(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

function toFirstSentence(text: string): string {
  const [sentence = ''] = text
    .trim()
    .split(/(?<=\.)(?<!\b(?:e\.g|i\.e|ex|etc)\.)\s|\n|\s+More info/i);
  return sentence.trim().replace(/[.:,]?$/, '.');
}
