/** Finds a value in a page, such as a CSRF token in a form or an id in a link. */
import { isCredential, isOpaque } from '../../../sim/secrets/request-values.ts';
import { firstMatch } from '../sessions/template.ts';
import type { Field } from './fields.ts';
import { isKeyName } from './shapes.ts';

const CONTEXT = 30;

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Returns a regular expression that captures a field's value in this page, and its counterpart in that of another user. */
export function patternInPage(page: string, { value, name, place }: Field): string | undefined {
  const isSecret = isOpaque(value) || (place !== 'path' && isCredential(name));
  const isId = place === 'path' ? /\d/.test(value) && !/^(api)?$/.test(name) : isKeyName(name);
  const at = (isSecret || isId) && value !== '' ? page.indexOf(value) : -1;
  if (at < 0) return undefined;
  const named = `name=["']${place === 'header' ? '[^"\'<>]*[cx]srf[^"\'<>]*' : `(?:[\\w-]+\\[)?${escaped(name)}\\]?`}["']`;
  const content = `(?:value|content)=["']([^"']*)["']`;
  const word = /^\d+$/.test(value) ? '(\\d+)' : /^[\w-]+$/.test(value) ? '([\\w-]+)' : '([^\\s"\'<>&;]+)';
  // The text before a value may have other values, which differ between users too.
  const before = /[^\d\n]*$/.exec(page.slice(Math.max(0, at - CONTEXT), at))?.[0] ?? '';
  const patterns = [
    ...(place === 'path'
      ? [`/${escaped(name)}/(?=[a-z-]*\\d)${word}`]
      : [`${named}[^<>]*${content}`, `${content}[^<>]*${named}`]),
    ...(isSecret && before.trim() !== '' ? [escaped(before) + word] : []),
  ];
  // A new resource is usually the first or the last of its list.
  return [...patterns, ...patterns.map((one) => `^[^]*${one}`)].find((one) => firstMatch(`/${one}/`, page) === value);
}
