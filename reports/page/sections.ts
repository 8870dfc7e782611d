/** Replaces the report's static sections with HTML from the simulator worker. Both escape all untrusted text. */
import type { Sections } from '../html/sections.ts';

/** Returns the current HTML of the sections. */
export function readSections(): Sections {
  const places = [...document.querySelectorAll<HTMLElement>('[data-part]')];
  return Object.fromEntries(places.map((place) => [place.dataset['part'], place.innerHTML])) as unknown as Sections;
}

export function writeSections(parts: Sections): void {
  for (const place of document.querySelectorAll<HTMLElement>('[data-part]')) {
    const markup = parts[place.dataset['part'] as keyof Sections];
    if (markup !== undefined) place.innerHTML = markup;
  }
}
