/** Parses a YAML design. All errors are reported together, each with its location, the expected value and a suggestion for a misspelt name. */
import { isMap, type Node } from 'yaml';
import type { Design, Problem } from './core/design.ts';
import { valueOf } from './core/field.ts';
import type { Term } from './core/terms.ts';
import { parseTree } from './core/yaml-tree.ts';
import { displayPath } from './language/field-address.ts';
import { withParams } from './language/overrides.ts';
import { SEARCH_LIMIT_FIELDS } from './language/search-limits.ts';
import { withTargetedActions } from './language/targeted-actions.ts';
import {
  ACTIONS,
  CHECKS,
  COMPONENTS,
  DURATION,
  QUESTION,
  EXPECT,
  FAULTS,
  INTENDED,
  NETWORK,
  NETWORK_FIELDS,
  RECORDED,
  SEARCH_LIMITS,
  SECTIONS,
  TOP_LEVEL_FIELDS,
  USES,
} from './language/top-level.ts';
import { readChecks, readExpectedViolations } from './parser/checks.ts';
import { readComponents } from './parser/components.ts';
import { readIntended } from './parser/intended.ts';
import { ownerOf, Reader } from './parser/reader.ts';
import { readRecorded } from './parser/recorded.ts';
import { readActions, readFaults } from './parser/timeline.ts';
import { readUses } from './parser/uses.ts';
import { requestProblems } from './validation/size-limits.ts';
import { problemsAsWritten, problemsOfVariants, warningsWithParams } from './validation/validate.ts';

/** The result of `parseDesign`. */
export interface ParsedDesign {
  /** The entries that could be parsed. The design must not be run if there are problems. */
  readonly design: Design;
  /** The errors, in the order of the file. */
  readonly problems: readonly Problem[];
  /** The entries that have no effect or are redundant, in the order of the file. Empty if there are problems. */
  readonly warnings: readonly Problem[];
}

/** Parses and validates a YAML design. Errors are returned, not thrown. With `takesParams`, the number of requests is checked only when parameters are applied. */
export function parseDesign(source: string, name: string, takesParams = false): ParsedDesign {
  const reader = new Reader();
  const { root, errors } = parseTree(cleanPasted(source), reader.counter);
  for (const { pos, message } of errors) reader.reportRange(pos, '', message);
  if (reader.problems.length === 0 && !isMap(root)) {
    reader.reportRange([0, 1], '', 'expected a map with the key `components`');
  }
  const isReadable = isMap(root) && reader.problems.length === 0;
  const design = withTargetedActions(readDesign(reader, name, isReadable ? root : undefined));
  if (isReadable) {
    for (const { path, message } of problemsAsWritten(design, reader.unparsed())) reader.report(path, message);
  }
  if (reader.problems.length === 0 && !takesParams) {
    for (const { path, message } of requestProblems(withParams(design, {}))) reader.report(path, message);
  }
  if (reader.problems.length === 0) {
    for (const { path, message } of problemsOfVariants(design, takesParams)) reader.report(path, message);
  }
  const isValid = reader.problems.length === 0;
  if (isValid) for (const { path, message } of warningsWithParams(design, {})) reader.report(path, message);
  // Messages show the path as the file spells it.
  const found = reader.problems.map((one) => ({ ...one, path: displayPath(design, one.path, reader.spellings) }));
  found.sort((a, b) => a.line - b.line || a.column - b.column);
  return { design, problems: isValid ? [] : found, warnings: isValid ? found : [] };
}

/** Undoes what editors and chat tools do to pasted text. Each character is replaced by one character, so locations stay valid. */
export const cleanPasted = (source: string): string =>
  source
    .replaceAll(/\r(?!\n)/g, '\n')
    .replaceAll(/[\u00a0\u202f]/g, ' ')
    // YAML would take the `>` of `availability: >= 99.9%` for a block scalar. Values are normalised, which restores it.
    .replaceAll(/(?<=:[ \t]+)>(?==?[ \t]*[\d.,]+ ?%)/g, '\uff1e')
    .replaceAll(/^```/gm, '#``');

function readDesign(reader: Reader, name: string, root: Node | undefined): Design {
  const top = root && reader.entries(root, TOP_LEVEL_FIELDS, [], ownerOf('document'), SECTIONS);
  const section = ({ key }: Term): Node | undefined => reader.unlessNone(top?.nested.get(key));
  const uses = readUses(reader, section(USES));
  const components = root === undefined ? [] : readComponents(reader, section(COMPONENTS), Object.keys(uses));
  const checks = readChecks(reader, section(CHECKS));
  const intended = section(INTENDED);
  const network = section(NETWORK);
  const limits = section(SEARCH_LIMITS);
  const recorded = section(RECORDED);
  const values = top?.values ?? {};
  const { seed } = values as { seed?: string };
  return {
    name,
    question: valueOf({ values }, QUESTION).replaceAll(/\s+/g, ' '),
    run: valueOf({ values }, DURATION),
    ...(seed === undefined ? {} : { seed }),
    components,
    faults: readFaults(reader, section(FAULTS)),
    ...(section(ACTIONS) === undefined ? {} : { actions: readActions(reader, section(ACTIONS)) }),
    checks,
    broken: readExpectedViolations(reader, section(EXPECT)),
    ...(intended && { intended: readIntended(reader, intended) }),
    network:
      network === undefined ? {} : reader.entries(network, NETWORK_FIELDS, [NETWORK.key], ownerOf('network')).values,
    ...(limits && {
      limits: reader.entries(limits, SEARCH_LIMIT_FIELDS, [SEARCH_LIMITS.key], ownerOf('limits')).values,
    }),
    variants: reader.variants,
    ...(reader.uncertain.length === 0 ? {} : { uncertain: reader.uncertain }),
    ...(Object.keys(reader.ambiguous).length === 0 ? {} : { ambiguous: reader.ambiguous }),
    ...(recorded === undefined ? {} : { recorded: readRecorded(reader, recorded, components) }),
    uses,
    places: reader.places,
  };
}
