/**
 * The equality by which checks compare users' values. Digests need the insertion order of Sets and Maps, so canonical
 * JSON keeps it. A check must ignore it, because correct replicas receive the same updates in different orders.
 */
import { SimulationError } from '../errors.ts';
import { truncate } from '../text.ts';
import { canonicalJson, rejectNonPlainData, TolerantWriter, UNREADABLE } from './json.ts';
import { builtInTypeOf, classNameOf, extendsContainer, factsOf, hasJson } from './kinds.ts';
import { allFieldsOf, namedFieldsOf } from './private-fields.ts';

class OrderedWriter extends TolerantWriter {
  protected override object(value: object, depth: number): string {
    if (!extendsContainer(value)) return super.object(value, depth);
    if (hasJson(value) && factsOf(value).hasPrivateFields) return this.any(value.toJSON(), depth);
    const contents = super.object(value, depth);
    // The contents of an error have its public fields.
    if (builtInTypeOf(value) === 'Error' && !factsOf(value).hasPrivateFields) return contents;
    const fields = this.any(namedFieldsOf(value) ?? { [UNREADABLE]: classNameOf(value) }, depth);
    return fields === '{}' ? contents : `{"contents":${contents},"fields":${fields}}`;
  }

  protected override fieldsOf(instance: object): object {
    return allFieldsOf(instance) ?? { [UNREADABLE]: classNameOf(instance) };
  }
}

class ComparingWriter extends OrderedWriter {
  private instances = 0;

  /** A function is a part of an instance's behaviour. Anywhere else, its call is missing. */
  protected override any(value: unknown, depth: number): string {
    if (this.instances === 0 && (typeof value === 'function' || typeof value === 'symbol')) rejectNonPlainData(value);
    return value === 0 ? '0' : super.any(value, depth);
  }

  protected override instance(value: object, depth: number): string {
    this.instances++;
    const text = super.instance(value, depth);
    this.instances--;
    return text;
  }

  protected override members(items: readonly unknown[], depth: number): string {
    return items
      .map((item) => this.any(item, depth))
      .sort()
      .join();
  }
}

/** A check that throws it is undecided. */
export class UnreadableValue extends SimulationError {
  constructor(json: string) {
    const [, field, name] = /(?:"([^"]*)":)?\{"\[unreadable\]":"([^"]*)"/.exec(json) ?? [];
    const place = field === undefined ? '' : ` in the field ${field}`;
    const remedy = 'give its class, or the class that holds it, a toJSON() that returns the data to compare';
    super('plain-data', `the contents of a ${name}${place} cannot be read: ${remedy}`);
  }
}

/**
 * Returns canonical JSON in which Sets and Maps are sorted, −0 is 0 and instances have their private fields. Do not use it in
 * the identity of a violation: known findings contain canonical JSON.
 * @throws UnreadableValue if unequal values could get this text.
 */
export function comparableJson(value: unknown): string {
  if (typeof value !== 'object' || value === null) return value === 0 ? '0' : canonicalJson(value);
  const json = new ComparingWriter().write(value);
  if (json.includes(`{"${UNREADABLE}":`)) throw new UnreadableValue(json);
  return json;
}

/** Like `comparableJson`, but a string is returned without quotes. */
export const comparableText = (value: unknown): string => (typeof value === 'string' ? value : comparableJson(value));

/** Returns canonical JSON with private fields. Use it to show a value, or to memoise code that may depend on insertion order. */
export const orderedJson = (value: unknown): string => new OrderedWriter().write(value);

const LONGEST_VALUE = 40;

/** Formats a value for a message, truncated if it is long. */
export const valueText = (value: unknown): string => truncate(orderedJson(value), LONGEST_VALUE);
