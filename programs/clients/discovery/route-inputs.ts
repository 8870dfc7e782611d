/** Collects the fields of one operation: from its document, from its validators, and from the reads of its handler. */
import { ITEM, type FieldPath, type Place } from '../observation/base/observation.ts';
import type { ApiOperation, Fields } from '../openapi/api.ts';
import { OPEN_BODY } from '../openapi/keys.ts';
import { asFields, asList, flatten, namesIn, propertiesOf, typeOf } from '../openapi/schema.ts';
import { USUAL_HEADER } from './candidates.ts';
import type { Inputs } from './discovered-api.ts';
import { merged, nameOf, schemaAt, withField } from './schemas.ts';
import type { Guess } from './trials.ts';

function withOnly(schema: Fields, isKept: (name: string) => boolean): Fields {
  const properties = Object.entries(asFields(schema.properties)).filter(([name]) => isKept(name));
  return {
    ...schema,
    properties: Object.fromEntries(properties),
    required: asList(schema.required).map(String).filter(isKept),
  };
}

export class RouteInputs {
  /** The operation as it was before any observation. */
  readonly declared: ApiOperation;
  /** Whether the document describes the body. */
  readonly isDescribed: boolean;
  readonly guesses = new Map<string, Guess>();
  /** Whether the handler passes on a copy of the body, so that it may have the columns of a table as further fields. */
  isOpen = false;
  private readonly validated: Inputs = {};
  /** The values that the database or a rejection has for some fields. */
  private existing: Inputs = {};

  constructor(declared: ApiOperation) {
    const body = flatten(declared.body?.schema);
    this.declared = declared;
    this.isDescribed = propertiesOf(body).length > 0 || (body.type !== undefined && typeOf(body) !== 'object');
  }

  hasSchema(place: Place): boolean {
    return this.validated[place] !== undefined || (place === 'body' && this.isDescribed);
  }

  addSchema([place, ...names]: FieldPath, schema: Fields): void {
    const own = place === 'header' ? withOnly(schema, (name) => !USUAL_HEADER.test(name)) : schema;
    if (Object.keys(own).length > 0) this.validated[place] = merged(this.validated[place], withField(names, own, true));
  }

  /** Drops the fields of the validator's body that `isKept` rejects. */
  narrow(isKept: (name: string) => boolean): void {
    if (this.validated.body !== undefined) this.validated.body = withOnly(this.validated.body, isKept);
  }

  /** Returns a function that undoes the change, if no other has followed it. */
  setValues([place, ...names]: FieldPath, values: readonly unknown[]): () => void {
    const before = this.existing;
    this.existing = { ...before, [place]: merged(before[place], withField(names, { enum: values }, false)) };
    return () => (this.existing = before);
  }

  /** Whether the document has the field, or a validator has its type. */
  isKnown(path: FieldPath): boolean {
    const [place, ...names] = path;
    const name = nameOf(path);
    const { fields, body } = this.declared;
    if (fields.some((one) => one.in === place && one.name.toLowerCase() === name.toLowerCase())) return true;
    if (place === 'body' && namesIn([body?.schema]).includes(name)) return true;
    const own = schemaAt(this.validated[place], names);
    return own === undefined
      ? namesIn([this.validated[place]]).includes(name)
      : (own.type ?? own['enum']) !== undefined;
  }

  get inputs(): Inputs {
    const inputs: Inputs = {};
    for (const { path, schema, isRequired } of this.guesses.values()) {
      const [place, ...names] = path;
      if (schema !== undefined && !this.isKnown(path) && this.hasContainerFor(path))
        inputs[place] = merged(inputs[place], withField(names, schema, isRequired));
    }
    for (const [place, schema] of [this.validated, this.existing].flatMap((one) => Object.entries(one)))
      inputs[place as Place] = merged(inputs[place as Place], schema);
    if (this.isOpen && !this.hasSchema('body')) inputs.body = { ...inputs.body, [OPEN_BODY]: true };
    return inputs;
  }

  /** Whether each enclosing field is at present sent as an object or as a list of them. */
  private hasContainerFor(path: FieldPath): boolean {
    return path.every((name, at) => {
      const outer = this.guesses.get(path.slice(0, at).join('.'));
      return (
        outer === undefined || this.isKnown(outer.path) || outer.schema?.type === (name === ITEM ? 'array' : 'object')
      );
    });
  }
}
