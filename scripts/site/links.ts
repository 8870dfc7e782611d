/** Checks the links of the built pages. Unlike VitePress's own check, this covers headings, images and the navigation. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ORIGIN = 'https://site.invalid';

/** Returns each broken link of `pages`, which are in `folder` and are served under the path `base`. */
export function brokenLinks(folder: string, pages: readonly string[], base: string): string[] {
  const texts = new Map(pages.map((page) => [page, readFileSync(join(folder, page), 'utf8')]));
  const exists = ({ origin, pathname, hash }: URL): boolean => {
    if (origin !== ORIGIN) return true;
    if (!pathname.startsWith(base)) return false;
    const path = decodeURIComponent(pathname).replace(/\/$/, '/index.html').slice(base.length);
    const html = texts.get(path);
    if (html === undefined) return existsSync(join(folder, path));
    return hash === '' || html.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
  };
  return [...texts].flatMap(([page, html]) =>
    [...html.matchAll(/<(?:a|img)\b[^>]* (?:href|src)="([^"]*)"/g)]
      .filter(([, link = '']) => !exists(new URL(link, ORIGIN + base + page)))
      .map(([, link]) => `${page}: ${link}`),
  );
}
