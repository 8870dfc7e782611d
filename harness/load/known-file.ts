/** Finds and reads the file in which a project lists its known findings. */
import { isSeq, parseDocument, type Node } from 'yaml';
import { dataOfYaml } from '../../models/base/yaml-data.ts';
import type { WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import type { NemesisNode } from '../../sim/faults/nemesis/topology.ts';
import {
  isKnownWarning,
  parseKnownFindings,
  parseKnownWarning,
  type KnownFinding,
  type KnownSummary,
  type KnownWarning,
} from '../../sim/search/known/known-finding.ts';
import { currentCheckTitle, migrateAccepted, withBundledNames } from '../../sim/migration/index.ts';
import { selectKnown } from '../../sim/search/known/select.ts';
import { readText } from '../host/files.ts';
import { isBundled, type LoadedScenario } from './loaded-scenario.ts';
import { findKnownFile } from './known-path.ts';

interface KnownFile {
  readonly path: string;
  readonly entries: KnownFinding[];
  readonly warnings: KnownWarning[];
  /** Returns the path and the line of an entry. */
  readonly placeOf: (i: number) => string;
}

/** The scenario whose entries are wanted. */
export type Owner = Pick<LoadedScenario, 'file' | 'folder'> & { readonly scenario: { readonly name: string } };

const migrated = <T>(entries: T[], one: Owner): T[] => (isBundled(one) ? withBundledNames(entries) : entries);

/** @throws ConfigError with the line of the entry if the file is invalid. */
export function parseKnownFile(given: string, path: string): KnownFile {
  // An entry that is copied from a terminal is indented, and its neighbours may not be.
  const text = given
    .replace(/^\ufeff/, '')
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/^[ \t]+(?=- \{ scenario: )/gm, '');
  const data = dataOfYaml(text, path) ?? [];
  const { contents } = parseDocument(text, { logLevel: 'silent' });
  const lineOf = (i: number): number =>
    text.slice(0, isSeq<Node>(contents) ? (contents.items[i]?.range?.[0] ?? 0) : 0).split('\n').length;
  const all = (Array.isArray(data) ? data : []).map((value: unknown, i) => ({ value, place: `${path}:${lineOf(i)}` }));
  const findings = all.filter(({ value }) => !isKnownWarning(value));
  const placeOf = (i: number): string => findings[i]?.place ?? path;
  return {
    path,
    entries: parseKnownFindings(Array.isArray(data) ? findings.map(({ value }) => value) : data, path, placeOf).map(
      (entry) => ({ ...entry, check: currentCheckTitle(entry.check) }),
    ),
    warnings: all.flatMap(({ value, place }) =>
      isKnownWarning(value) ? migrateAccepted(parseKnownWarning(value, place)) : [],
    ),
    placeOf,
  };
}

/**
 * Returns the entries for a scenario from the nearest file at or above its folder, or else the working directory.
 * @throws ConfigError if the file is invalid.
 */
export function readKnownFindings(one: LoadedScenario, nodes: readonly NemesisNode[]): KnownSummary | undefined {
  const found = readKnownFile(one.file);
  return (
    found && { file: found.path, ...selectKnown(migrated(found.entries, one), one.scenario, nodes, found.placeOf) }
  );
}

/** Reads the file that applies to a scenario's file, with the entries of all scenarios. */
export function readKnownFile(file: string | undefined): KnownFile | undefined {
  const path = findKnownFile(file);
  if (path === undefined) return undefined;
  return parseKnownFile(readText(path, 'file of known findings'), path);
}

export const acceptedWarnings = (one: Owner): WarningPolicy['accepted'] =>
  migrated(readKnownFile(one.file)?.warnings ?? [], one).flatMap(({ scenario, ...entry }) =>
    scenario === one.scenario.name ? entry : [],
  );
