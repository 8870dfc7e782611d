/** Reads how a parameter or a property of a form is serialised. */
import type { ApiStyle, Fields } from './api.ts';
import { asFields, asText, flatten, propertiesOf, typeOf } from './schema.ts';

/** The styles and the collection formats that differ from `form` only in their delimiter. */
const DELIMITERS: ReadonlyMap<unknown, string> = new Map([
  ['spaceDelimited', ' '],
  ['ssv', ' '],
  ['pipeDelimited', '|'],
  ['pipes', '|'],
  ['tabDelimited', '\t'],
  ['tsv', '\t'],
]);
const NAMES = ['form', 'simple', 'label', 'matrix', 'deepObject'] as const;

/** `place` is the parameter's `in`, or `query` for a property of a form. */
export function styleOf(parameter: Fields, place: string): ApiStyle {
  const usual = place === 'path' || place === 'header' ? 'simple' : 'form';
  const name = NAMES.find((one) => one === parameter.style) ?? usual;
  // Only Swagger 2 has the type on the parameter itself. Its default is `csv`.
  const collection =
    parameter.collectionFormat ?? (parameter.type === 'array' && !parameter.schema ? 'csv' : undefined);
  const delimiter = DELIMITERS.get(parameter.style ?? collection) ?? ',';
  const isExploded = collection === undefined ? name === 'form' && delimiter === ',' : collection === 'multi';
  const [mediaType] = Object.keys(asFields(parameter.content));
  const explode = typeof parameter.explode === 'boolean' ? parameter.explode : isExploded;
  return { name, explode, delimiter, ...(mediaType !== undefined && { mediaType }) };
}

/** Returns the styles that the `encoding` of a form states. In a multipart body, an object is JSON by default. */
export function stylesOfForm(type: string, schema: Fields, encoding: Fields): ReadonlyMap<string, ApiStyle> {
  const styles = new Map<string, ApiStyle>();
  if (!/urlencoded|multipart/.test(type)) return styles;
  for (const { name, schema: own } of propertiesOf(flatten(schema))) {
    const stated = asFields(encoding[name]);
    const isObject = [own, flatten(own.items)].some((one) => typeOf(one) === 'object');
    const [listed = ''] = asText(stated.contentType).split(/\s*,/);
    const mediaType = /^[\w.+-]+\/[\w.+-]+$/.test(listed)
      ? listed
      : isObject && type.includes('multipart')
        ? 'application/json'
        : '';
    if ((stated.style ?? stated.explode) !== undefined) styles.set(name, styleOf(stated, 'query'));
    else if (mediaType !== '' && mediaType !== 'text/plain') styles.set(name, { ...styleOf({}, 'query'), mediaType });
  }
  return styles;
}
