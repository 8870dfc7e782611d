/** Printed stack traces have the positions of the TypeScript source, in both module formats. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryCommandLine } from './orrery-command.ts';

const { folder, orrery } = temporaryCommandLine();

const SOURCE = `interface Unused {
  a: number;
}

// The compiler removes the lines above, and splits the next.
function fail(x: any): void { if (x) { x.a.b; } }
fail({});
`;

test.each(['node.mts', 'node.cts'])(
  '%s @slow',
  (name) => {
    const project = join(folder, `a ${name}`);
    mkdirSync(project);
    writeFileSync(join(project, name), SOURCE);
    const { out } = orrery(['maelstrom', 'test', '-w', 'echo', '--bin', name, '--node-count', '1'], project);
    expect(out).toMatch(/node\.[cm]?ts:6:44[^]*node\.[cm]?ts:7:1/);
  },
  120_000,
);
