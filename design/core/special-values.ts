/** The special words `none`, `off`, `never`, `unlimited` and `default`, and the values that they stand for. */
import { hours } from '../../sim/index.ts';
import type { FaultDesign } from './design.ts';
import { defaultText, type Field, type Keywords } from './field.ts';
import {
  after,
  countFromZero,
  distribution,
  duration,
  every,
  factor,
  normalise,
  percent,
  yesOrNo,
} from './value-types.ts';

/** A duration that outlasts every run. */
export const FOREVER = hours(10_000);

/** As the value of a keyword: the field is treated as if it were not written. */
export const ABSENT = null;

/** As the value of a fault's field: the fault is not injected. */
export const DISABLED = '(disabled)';

export const isDisabled = ({ on, values }: FaultDesign): boolean =>
  on.length === 0 || Object.values(values).includes(DISABLED);

/** Returns whether a whole section or list is given as `none`. */
export const isNone = (given: unknown): boolean => ['none', 'off'].includes(normalise(given));

export const none = (value: unknown): Keywords => ({ none: value, off: value });
export const never = (value: unknown): Keywords => ({ ...none(value), never: value });
export const unlimited = (value: unknown): Keywords => ({ unlimited: value, 'no limit': value });
export const forever = (value: unknown): Keywords => ({ ...unlimited(value), forever: value });
/** The keywords of a time or a count after which something happens. Without a limit, it never does. */
export const noLimit = (value: unknown): Keywords => ({ ...never(value), ...unlimited(value) });

const NO_TIME = { kind: 'constant', value: 0 };

function derivedKeywords(one: Field): Keywords {
  const { type, isRequired } = one;
  if (isRequired === true) return {};
  const usual = defaultText(one) ?? '';
  if (/^(?:no limit|unlimited)\b/.test(usual)) return { ...none(ABSENT), ...unlimited(ABSENT) };
  if (/^(?:none|never|off)\b/.test(usual) || type === factor) return never(ABSENT);
  if (type === every || type === after) return never(FOREVER);
  if (type === distribution) return none(NO_TIME);
  if (type === yesOrNo) return never(false);
  return type === duration || type === countFromZero || type === percent ? none(0) : {};
}

/** Returns whether every string is a valid value of the field. Keywords must then be looked up before the value is parsed. */
export const takesAnyText = ({ type }: Field): boolean => type.parse('any text') !== undefined;

/** Returns the keywords of a field with their values. They include `default`, and the default as the manual prints it. */
export function specialValues(one: Field): ReadonlyMap<string, unknown> {
  const keywords = one.keywords ?? derivedKeywords(one);
  // In a field that takes a name, `default` could be the name of a zone.
  if (one.isRequired === true || takesAnyText(one)) return new Map(Object.entries(keywords));
  const usual = normalise(defaultText(one) ?? '');
  const printed = usual === '' || one.type.parse(usual) !== undefined ? {} : { [usual]: ABSENT };
  return new Map(Object.entries({ ...printed, ...keywords, default: ABSENT }));
}
