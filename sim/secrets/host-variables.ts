/** The secrets in the host's environment, which any code of a scenario can read. */
import { secretsOfVariables } from './credentials.ts';
import { Mask } from './mask.ts';

/** A shorter value would be masked in the many outputs that only happen to contain it. */
const MIN_LENGTH = 8;

let known: { readonly text: string; readonly mask: Mask } | undefined;

export function hostMask(): Mask {
  const variables = { ...globalThis.process?.env };
  const text = JSON.stringify(variables);
  if (known?.text !== text) {
    const secrets = secretsOfVariables(variables).filter(({ value }) => value.length >= MIN_LENGTH);
    known = { text, mask: new Mask().add(secrets) };
  }
  return known.mask;
}
