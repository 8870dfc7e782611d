/** Each design in the incident gallery shows its failure, and holds with the fix that its header names. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { run } from '../../sim/index.ts';

const FOLDER = 'examples/incidents';

describe.each(readdirSync(FOLDER).map((file, i) => [file, i % 3 === 0 ? '@slow' : '@slow @long']))(
  '%s',
  (file, tags) => {
    const text = readFileSync(`${FOLDER}/${file}`, 'utf8');
    const { design, problems } = parseDesign(text, file.replace('.yaml', ''));
    const fix = /^# Fix: (.*)$/m.exec(text)?.[1] ?? '';
    const params = Object.fromEntries(
      [...fix.matchAll(/-p "([^=]+)=([^"]+)"|-p ([^=]+)=(\S+)/g)].map(([, ...groups]) => groups.filter(Boolean)),
    );
    const failing = (options) =>
      run(scenarioOf(design), { seed: design.name, ...options })
        .verdicts.filter(({ status }) => status !== 'held')
        .map(({ check, status }) => [check, status]);

    test('is valid, has at most 40 lines, credits its source and lists its fix as variants', () => {
      expect(problems).toEqual([]);
      expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(40);
      expect(text).toMatch(/^# Source: \S/m);
      expect(Object.keys(params)).not.toEqual([]);
      for (const [name, value] of Object.entries(params))
        expect(design.variants.find(({ param }) => param === name)?.texts).toContain(value);
    });

    test(`fails as written ${tags}`, () => {
      expect(design.broken).not.toEqual([]);
      expect(failing({})).toEqual(design.broken.map((check) => [check, 'violated']));
    });

    test(`holds with the fix ${tags}`, () => {
      expect(failing({ params })).toEqual([]);
    });
  },
);
