/** A search summary lists the profiles and faults that the scenario excludes. */
import { describe, expect, test } from '@jest/globals';
import { parseSearchFile } from '../../harness/search/search-file.ts';
import { searchMarkdown, searchPage, searchText } from '../../reports/index.ts';
import { excludedFaults } from '../../reports/search/restriction-texts.ts';
import { defineScenario, holds, profileNamed, s, type NemesisLimits, type SearchSummary } from '../../sim/index.ts';
import { emptySummary } from '../support/empty-summary.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';

const ROLES = { web1: 'web', web2: 'web', db: 'store', ann: 'client' };

function summaryOf(nemesis: { profiles?: string[]; limits?: NemesisLimits }, ...profiles: string[]): SearchSummary {
  const scenario = defineScenario({
    name: 'restricted',
    question: 'Which faults are excluded?',
    duration: s(10),
    build({ world }) {
      for (const [id, role] of Object.entries(ROLES))
        world.node(id, { actor: defineModel({ role, init: () => ({}) }) });
      return {};
    },
    checks: () => [],
    expect: holds(),
    nemesis,
  });
  const searched = profiles.map((name) => profileNamed(name));
  return emptySummary(scenario, 'x', {}, searched);
}

const NONE = {
  unclaimedProfiles: [],
  removedFaults: {},
  exemptRoles: {},
  removedReleaseEffects: [],
  sparedNodes: [],
  keepsNodesUp: false,
};

describe('the restrictions of a search', () => {
  test('are empty for a scenario without a nemesis field', () => {
    const summary = summaryOf({}, 'mixed', 'safety');
    expect(summary.restrictions).toEqual(NONE);
    expect(excludedFaults(summary)).toEqual([]);
  });

  test('name the profiles that are not claimed', () => {
    const profiles = ['crashes', 'pauses', 'incidents', 'partitions', 'network', 'disks', 'zones', 'releases', 'mixed'];
    expect(summaryOf({ profiles }, 'crashes').restrictions).toEqual({ ...NONE, unclaimedProfiles: ['clocks', 'load'] });
  });

  test('name the effects that a bad version may not have, and reject an unknown one', () => {
    const limits: NemesisLimits = { releaseEffects: ['dies'] };
    expect(summaryOf({ limits }, 'releases').restrictions?.removedReleaseEffects).toEqual(['errors', 'slow']);
    expect(summaryOf({ limits }, 'crashes').restrictions).toEqual(NONE);
    for (const releaseEffects of [[], ['leaks'], 'dies'] as never[])
      expect(() => summaryOf({ limits: { releaseEffects } }, 'releases')).toThrow('limits.releaseEffects');
  });

  test.each<[NemesisLimits, object]>([
    [{ families: ['crash', 'slow', 'partition'] }, { removedFaults: { crashes: ['pause'], load: ['load'] } }],
    [{ families: ['crash', 'pause', 'slow', 'load'] }, {}],
    [{ roles: { store: ['pause', 'load'] } }, { exemptRoles: { store: ['crash', 'slow'] } }],
    [{ roles: { client: ['pause', 'slow'] } }, { exemptRoles: { client: ['load'] } }],
    [{ roles: { nobody: [] } }, {}],
    [
      { roles: { web: ['pause', 'slow', 'load'] }, spare: ['db'] },
      { removedFaults: { crashes: ['crash'] }, sparedNodes: ['db'] },
    ],
    [{ maxFaults: 0 }, { removedFaults: { crashes: ['crash', 'pause', 'slow'], load: ['load', 'slow'] } }],
    [{ maxConcurrentDown: 0 }, { keepsNodesUp: true }],
    [{ kinds: ['pause'] }, { onlyKinds: ['pause'] }],
  ])('follow from the limits %j', (limits, expected) => {
    expect(summaryOf({ limits }, 'crashes', 'load').restrictions).toEqual({ ...NONE, ...expected });
  });
});

describe('a restricted search', () => {
  const limits: NemesisLimits = { families: ['crash', 'slow'], roles: { store: ['slow'] }, spare: ['web2'] };
  const summary = summaryOf({ profiles: ['crashes'], limits }, 'crashes');
  const file = { ...summary, parts: [{ number: 1, of: 1 }], unexamined: 0 };

  test('lists each restriction in the terminal, in Markdown and in HTML', () => {
    const texts = excludedFaults(summary).map(({ message }) => message);
    expect(texts).toEqual(
      [/partitions/, /pause.*crashes/, /crash.*store/, /web2/].map((one) => expect.stringMatching(one)),
    );
    const entry = { summary, findings: [] };
    for (const report of [searchText(entry, { width: 200 }), searchMarkdown(entry), searchPage(entry, { style: '' })])
      for (const text of texts) expect(report).toContain(text);
  });

  test('keeps its restrictions in the search file, where they are optional', () => {
    const read = (value: unknown): SearchSummary => parseSearchFile(JSON.parse(JSON.stringify(value)), 'file');
    expect(read(file).restrictions).toEqual(summary.restrictions);
    expect(excludedFaults(read({ ...file, restrictions: undefined }))).toEqual([]);
    expect(() => read({ ...file, restrictions: { ...NONE, sparedNodes: 3 } })).toThrow('restrictions.sparedNodes');
  });
});

test('a search expects no faults on a role whose nodes are all spared', () => {
  const { reach } = summaryOf({ limits: { spare: ['db', 'web1'] } }, 'pauses');
  expect(reach).toMatchObject({ store: [], web: ['pause'] });
});
