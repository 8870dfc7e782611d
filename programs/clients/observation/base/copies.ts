/** Finds the part of a request that a validator's input stands for, if the program has built that input itself. */
import { isRecord } from '../../../../sim/base/objects.ts';
import type { Fields } from '../../openapi/api.ts';
import { asFields, asList } from '../../openapi/schema.ts';
import type { FieldPath, Observation } from './observation.ts';

type Part = NonNullable<Observation['lastUsed']>;
type Members = ReadonlyMap<string, unknown>;

/** After `const { user = {} } = body`, the input stands for the field that was read last, and not for the body. */
function envelopeIn(
  whole: Part,
  { reads, isBodyCopied }: Observation,
  members: Members,
  schema: Fields,
): Part | undefined {
  const names = [...reads.values()].flatMap(({ path, isCopy }) => (path[0] === 'body' && !isCopy ? path[1]! : []));
  const name = names.at(-1);
  if (whole.path[0] !== 'body' || name === undefined) return undefined;
  const mayBeCopy = isBodyCopied && Object.keys(whole.data).every((key) => members.has(key));
  const isPicked = names.some((one) => one in asFields(schema.properties)) || [...members.values()].includes(undefined);
  const data = asFields(whole.data)[name] ?? {};
  return mayBeCopy || isPicked || !isRecord(data) ? undefined : { path: ['body', name], data };
}

/** `whole` is the body or query that the program has used last. `members` are the properties of the input. */
export function schemaOfCopy(
  whole: Part,
  observation: Observation,
  members: Members,
  schema: Fields,
): readonly [FieldPath, Fields] | undefined {
  const { path, data } = envelopeIn(whole, observation, members, schema) ?? whole;
  // The values that the program has added to its copy, such as the caller's id, are no fields of the request.
  const isField = (name: string): boolean => members.get(name) === undefined || name in data;
  const properties = Object.entries(asFields(schema.properties)).filter(([name]) => isField(name));
  if (properties.length === 0) return undefined;
  const required = asList(schema.required).map(String).filter(isField);
  return [path, { type: 'object', properties: Object.fromEntries(properties), required }];
}
