/** Keeps secrets out of the steps of a recording, because repros store the steps and must restore them exactly. */
import { snakeCase } from '../../../sim/base/text.ts';
import { isCredential, isOpaque, secretsOfField } from '../../../sim/secrets/request-values.ts';
import { SECRET_NAME, secretsOfValue, type Secret } from '../../../sim/secrets/values.ts';
import { isLargeInteger } from '../sessions/large-integers.ts';
import type { Field } from './fields.ts';
import { UUID } from './shapes.ts';

/** These fields belong to a protocol, and name the route or the kind of client. */
const PROTOCOL = /^(?:operationName|__typename|sha256Hash|x-requested-with|x-apollo-operation-name)$/;
/** A number, or words with at most one number, as in `addressLine1` and `oauth2callback`. */
const IDENTIFIER = /^\d+$|^(?!.*\d\D+\d)[A-Za-z][a-z]+(?:(?:[._-]?[A-Z]|[._-])[a-z]+|[._-]?[Vv]?\d{1,3}(?!\d)[a-z]*)*$/;
const OBJECT_ID = /^[\da-f]{24}$/;

/** Most keys and segments of a path name a field, a route or a resource. */
const mayBeToken = ({ name, value }: Field): boolean =>
  isOpaque(value) &&
  (SECRET_NAME.test(name) || (/[A-Za-z\d]{12}/.test(value) && !UUID.test(value) && !OBJECT_ID.test(value))) &&
  !IDENTIFIER.test(value);

function secretsIn(field: Field): readonly Secret[] {
  const { name, parent = '', value, place } = field;
  if (PROTOCOL.test(name) || ((place === 'path' || place === 'key') && !mayBeToken(field))) return [];
  // In `apiKey: { value }`, the parent names the value.
  const label = snakeCase(name === 'value' && parent !== '' ? parent : name);
  const secrets = isCredential(name) ? secretsOfValue(label, value) : secretsOfField(label, value);
  return secrets.map((secret) => ({ ...secret, name: `recorded ${label || 'value'}` }));
}

/** Changes the text between the placeholders of a template. */
const mapLiterals = (template: string, change: (text: string) => string): string =>
  template
    .split(/(\{\{[^{}]+\}\})/)
    .map((part, i) => (i % 2 === 0 && part !== '' ? change(part) : part))
    .join('');

export class RecordedValues {
  /** The values by the name of their placeholder. */
  readonly values: Record<string, string> = {};
  readonly secrets: Secret[] = [];
  private readonly credentials = new Map<string, string>();
  private readonly parts = new Map<string, string>();

  /** Returns the placeholder for a value whose use shows that it is a credential, such as the address in a login. */
  credential(label: string, value: string, newName: () => string): string {
    let name = this.credentials.get(value);
    if (name === undefined) {
      name = `recorded.${newName()}`;
      this.credentials.set(value, name);
      this.values[name] = value;
      this.secrets.push(...secretsOfValue(`recorded ${snakeCase(label)}`, value));
    }
    return `{{${name}}}`;
  }

  /** Replaces the secrets that remain in the template of a field, and a number that JSON data would round. */
  protect(field: Field, template: string): string {
    const { value, place, type } = field;
    if (mapLiterals(template, () => '') === template) return template;
    const secrets = secretsIn(field);
    for (const secret of secrets) this.secrets.push(secret);
    if (type === 'number')
      return secrets.length > 0 || isLargeInteger(value) ? `{{${this.nameOf(value)}|number}}` : template;
    // The placeholders of a URL are decoded once before they are encoded.
    const placeholder = (text: string): string =>
      `{{${this.nameOf(place === 'query' || place === 'path' ? text.replaceAll('%', '%25') : text)}}}`;
    return secrets.length === 0 ? template : mapLiterals(template, placeholder);
  }

  private nameOf(value: string): string {
    const name = this.parts.get(value) ?? `recorded.part.${this.parts.size + 1}`;
    this.parts.set(value, name);
    this.values[name] = value;
    return name;
  }
}
