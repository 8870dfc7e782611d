/** Collects all generated pages of the manual. test/reference.manual.ts compares them with docs/ and can rewrite them. */
import { apiPages } from './api.ts';
import { cataloguePages } from './catalogue.ts';
import { commandPages } from './commands.ts';
import { compatibilityPages } from './compatibility.ts';
import { composeRulePages } from './compose-rules.ts';
import { importPages } from './import.ts';
import { warningPages } from './warnings.ts';
import { yamlPages } from './yaml.ts';

const NOTICE = '<!-- Generated from the source. To update it, run `npm run docs`. -->';

/** Returns the Markdown of each page by its path. */
export async function generatedPages(): Promise<Record<string, string>> {
  const pages = {
    ...apiPages(),
    ...cataloguePages(),
    ...(await commandPages()),
    ...yamlPages(),
    ...importPages(),
    ...warningPages(),
    ...compatibilityPages(),
    ...(await composeRulePages()),
  };
  return Object.fromEntries(Object.entries(pages).map(([path, text]) => [path, `${NOTICE}\n${text.trimEnd()}\n`]));
}
