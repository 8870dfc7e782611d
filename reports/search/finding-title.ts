import { html, isolated, type Markup } from '../base/markup.ts';

/** Only files in the same folder as the report are linked. */
const isLocal = (address: string): boolean => /^[\w.%-]+$/.test(address);

/** Renders the name of the violated check, linked to the finding's report if there is one. */
export function findingTitle(property: string, page: string | undefined): Markup {
  const title = isolated(property);
  return page !== undefined && isLocal(page) ? html`<a href="${page}">${title}</a>` : title;
}
