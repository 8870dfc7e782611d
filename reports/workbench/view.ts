/** The part of the address that says what is selected: `#shop&at=5000000&variant=1&component=db`. */
import type { Micros } from '../../sim/base/time.ts';

export interface View {
  readonly at: Micros;
  readonly variant: number;
  readonly component: string | undefined;
  /** The violated check that the user chose for the headline and the first chart. */
  readonly check: string | undefined;
}

export function viewText(view: View | undefined): string {
  if (view === undefined) return '';
  const { at, ...others } = view;
  const given = Object.entries(others).flatMap(([name, value]) =>
    value ? `&${name}=${encodeURIComponent(value)}` : [],
  );
  return `&at=${Math.round(at)}${given.join('')}`;
}

/** Returns the part of a fragment that names the design, and its view. */
export function splitAddress(hash: string): { readonly place: string; readonly view: View | undefined } {
  const start = hash.lastIndexOf('&at=');
  if (start < 0) return { place: hash, view: undefined };
  const parts = new URLSearchParams(hash.slice(start));
  const count = (name: string): number => Math.max(0, Math.trunc(Number(parts.get(name))) || 0);
  const text = (name: string): string | undefined => parts.get(name) ?? undefined;
  const view = { at: count('at'), variant: count('variant'), component: text('component'), check: text('check') };
  return { place: hash.slice(0, start), view };
}
