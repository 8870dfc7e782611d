/** Adapts the schema of a field, so that its request can succeed many times and can prepare other requests. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { Fields } from './api.ts';
import type { ReferenceContext } from './references.ts';
import { asList, asNumber, exampleOf, flatten, propertiesOf, typeOf } from './schema.ts';

/** Fields and routes that provide what other requests use up. */
const SUPPLY =
  /(^|_)(balance|stock|inventory|capacity|seats|available|credits)$|^(initial|total)_(amount|quantity|tickets|seats)$/;
const SUPPLIER = /deposit|topup|fund|recharg|stock|inventor|product/;
const AMOUNT = /(^|_)(amount|quantity|qty)(_cents|_minor)?$/;
const PLENTY = 1000;
/** Flags without which other requests cannot use a resource. */
const OFFERED = /^(is_)?(listed|open|live|bookable|in_stock|(for|on)_sale)$/;

/** Returns an example with a new ending, in the characters of its old one. */
function varied(example: string, serial: number): string {
  if (/\d{3}$/.test(example)) return example.slice(0, -3) + String(1000 + ((serial * 7) % 1000)).slice(1);
  const letters = [1, 26, 26 ** 2].map((unit) => String.fromCharCode(97 + (Math.floor(serial / unit) % 26))).join('');
  const isTitle = /\s|^\p{Lu}\p{Ll}/u.test(example);
  return isTitle ? `${example} q${letters}` : example + (/[a-z]/.test(example) ? letters : letters.toUpperCase());
}

/** Returns one debit and one credit if the items of a list are the entries of a double-entry transaction. */
function balancedEntries(schema: Fields): Fields[] | undefined {
  const items = flatten(schema.items);
  for (const { name, schema: own } of propertiesOf(items)) {
    const sides = asList(own['enum']).filter((one) => /^(debit|credit|dr|cr)$/i.test(String(one)));
    if (sides.length === 2)
      return sides.map((side) => ({ allOf: [items, { properties: { [name]: { enum: [side] } }, required: [name] }] }));
  }
  return undefined;
}

/** Only a load that explores does this. Some variants keep the document's values, in case those are required. */
export function lastingSchema(name: string, schema: Fields, isNested: boolean, context: ReferenceContext): Fields {
  const { shared, route, progress } = context;
  if (shared.keys === undefined || route.operation.method === 'GET') return schema;
  const column = isNested ? undefined : shared.keys.columnOf(route.kind, name);
  const { enum: allowed, maxLength } = column?.schema ?? {};
  const own = {
    ...(allowed !== undefined && { enum: allowed }),
    ...(maxLength !== undefined && { maxLength }),
    ...schema,
  };
  const example = exampleOf(schema);
  const words = snakeCase(name);
  if (/integer|number/.test(typeOf(schema))) {
    const isSupply = SUPPLY.test(words) || (AMOUNT.test(words) && !isNested && SUPPLIER.test(route.kind));
    if (isSupply) return progress.variant % 4 < 2 ? { ...own, example: Math.max(PLENTY, asNumber(example) ?? 0) } : own;
    // The entries of one request have equal amounts, so that they balance.
    if (AMOUNT.test(words))
      return { ...own, example: progress.variant % 4 === 2 ? 1 : (example ?? (/amount/.test(words) ? 10 : 1)) };
  }
  if (typeOf(schema) === 'boolean' && OFFERED.test(words)) return { ...own, enum: own['enum'] ?? [true, false] };
  const entries = typeOf(schema) === 'array' ? balancedEntries(schema) : undefined;
  if (entries !== undefined) return { ...own, prefixItems: entries };
  const isFree = typeof example === 'string' && !own['enum'] && !schema.format && !schema.pattern;
  // A name or a title is often unique, while a word in one case is often one of a few allowed values.
  const mayBeUnique = isFree && (column?.isUnique === true || /\s|^\p{Lu}\p{Ll}/u.test(example));
  if (!mayBeUnique || !route.creates || progress.variant % 4 === 3) return own;
  return { ...own, example: varied(example, shared.serial++) };
}
