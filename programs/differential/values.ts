/** Varies the values in the body of a step. */
import { isRecord } from '../../sim/base/objects.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';

/** A number in the body of a step. Amounts of money are often strings. */
export interface NumberField {
  readonly path: readonly string[];
  readonly value: number;
}

const NUMBER = /^\d{1,7}(\.\d{1,2})?$/;
/** Numbers with these names are varied last. */
const IDENTIFIER = /(^|_)ids?$|[a-z]I[dD]s?$|phone|zip|postal|code|year|version/;
/** A licence, a serial number or a seat has digits, and is neither an amount nor a date. */
const CODE = /^(?!\d{4}-\d\d)[A-Za-z\d-]*\d[A-Za-z\d-]*$/;

const isLikeIdentifier = ({ path }: NumberField): boolean => path.some((key) => IDENTIFIER.test(key));

const raised = (step: SequenceStep, field: NumberField): SequenceStep => withNumber(step, field, field.value + 1);

function withValues(step: SequenceStep, change: (value: unknown) => unknown): SequenceStep {
  const visit = (value: unknown): unknown =>
    isRecord(value) ? Object.fromEntries(Object.entries(value).map(([key, one]) => [key, visit(one)])) : change(value);
  return step.body === undefined ? step : { ...step, body: visit(step.body) };
}

/** Changes the numbers, flags and free text of a request, because an example may equal the value that is stored. */
export function withOtherValues(step: SequenceStep): SequenceStep {
  const varied = withValues(step, (value) => {
    if (typeof value === 'boolean') return !value;
    return typeof value === 'string' && /^[A-Z][a-z]+ [\w ]+$/.test(value) ? `${value} two` : value;
  });
  return numbersOf(step)
    .filter((field) => !isLikeIdentifier(field))
    .reduce(raised, varied);
}

/** Returns a version of a step for each of its numbers, because raising one that is an id can make the request fail. */
export const withEachNumberRaised = (step: SequenceStep): SequenceStep[] =>
  numbersOf(step).map((field) => raised(step, field));

/** Changes single words, such as a city. The request fails if one of them had to be one of a few values. */
export const withOtherWords = (step: SequenceStep): SequenceStep =>
  withValues(step, (value) => (typeof value === 'string' && /^[A-Za-z][a-z]*$/.test(value) ? `${value}s` : value));

/** Makes the codes of a request generated values, so that two such requests are not duplicates. */
export const withNewCodes = (step: SequenceStep): SequenceStep =>
  withValues(step, (value) =>
    typeof value === 'string' && CODE.test(value) && !NUMBER.test(value) ? `{{new.${value}}}` : value,
  );

/** Returns versions of a step in which one flag has its other value. */
export function withEachFlagFlipped(step: SequenceStep): SequenceStep[] {
  const body = isRecord(step.body) ? step.body : {};
  return Object.entries(body).flatMap(([name, value]) =>
    typeof value === 'boolean' ? { ...step, body: { ...body, [name]: !value } } : [],
  );
}

export function numbersOf({ body, form }: SequenceStep): NumberField[] {
  const visit = (value: unknown, path: readonly string[]): NumberField[] => {
    if (typeof value === 'object' && value !== null)
      return Object.entries(value).flatMap(([key, one]) => visit(one, [...path, key]));
    const isNumber = typeof value === 'number' || (typeof value === 'string' && NUMBER.test(value));
    return isNumber && Number(value) >= 0 ? [{ path, value: Number(value) }] : [];
  };
  return [...visit(body, ['body']), ...visit(form, ['form'])].sort(
    (a, b) => Number(isLikeIdentifier(a)) - Number(isLikeIdentifier(b)),
  );
}

export function withNumber(step: SequenceStep, { path }: NumberField, number: number): SequenceStep {
  const replaced = (value: unknown, [key, ...rest]: readonly string[]): unknown => {
    if (key === undefined) return typeof value === 'string' ? number.toFixed(value.split('.')[1]?.length ?? 0) : number;
    const inner = replaced((value as Record<string, unknown>)[key], rest);
    return Array.isArray(value) ? value.with(Number(key), inner) : { ...(value as object), [key]: inner };
  };
  return replaced(step, path) as SequenceStep;
}
