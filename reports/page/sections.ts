/** Replaces the report's static sections with HTML from the simulator worker. Both escape all untrusted text. */
import type { Parts } from '../html/sections.ts';

/** Returns the current HTML of the sections. */
export function readParts(): Parts {
  const places = [...document.querySelectorAll<HTMLElement>('[data-part]')];
  return Object.fromEntries(places.map((place) => [place.dataset['part'], place.innerHTML])) as unknown as Parts;
}

export function writeParts(parts: Parts): void {
  for (const place of document.querySelectorAll<HTMLElement>('[data-part]')) {
    const markup = parts[place.dataset['part'] as keyof Parts];
    if (markup !== undefined) place.innerHTML = markup;
  }
}
