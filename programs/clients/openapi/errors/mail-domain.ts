/** Reads the mail domain that a rejected sign-up requires. */

const DOMAIN = String.raw`(?:[a-z\d-]+\.)+[a-z]{2,}`;
const FORMS = [
  // A whole address is an echo or a contact.
  new RegExp(String.raw`(?<![\w.-])@(${DOMAIN})`, 'i'),
  new RegExp(String.raw`(?<=[ (]["']?)(\.(?:${DOMAIN}|[a-z]{2,}))\b`, 'i'),
  new RegExp(String.raw`(?:\bend(?:s|ing)? (?:with|in)|domains?\b[^.@]{0,20}?)[ "'[(]+(${DOMAIN})`, 'i'),
  new RegExp(String.raw` (${DOMAIN})["']? (?:e-?mail|address|domain|account)`, 'i'),
];

/** Returns undefined if `sent` has an address in that domain already. A suffix such as `.edu` gives `example.edu`. */
export function mailDomainIn(response: string, sent: string): string | undefined {
  // The domain may be part of a regular expression.
  const text = response.slice(0, 2000).replaceAll('\\', '');
  if (!/@|mail|address|domain/i.test(text)) return undefined;
  return FORMS.flatMap((form) => form.exec(text)?.[1] ?? [])
    .map((domain) => domain.toLowerCase().replace(/^\./, 'example.'))
    .find((domain) => !sent.includes(`@${domain}`));
}

/** Returns the domain with which the pattern of a CHECK constraint ends, be it a regular expression or that of LIKE. */
export function mailDomainRequiredBy(check: string): string | undefined {
  const suffix = / ~~?\*? '[^']*?([@.][a-z\d.-]*[a-z])\$?'/i.exec(check.replaceAll('\\.', '.'))?.[1];
  return suffix?.replace(/^\./, 'example.').replace('@', '');
}
