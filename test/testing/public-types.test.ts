import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { choice } from '../../sim/index.ts';

test("the declarations accept a user's correct code, and reject the marked mistakes @slow", () => {
  const compiler = ['node_modules/typescript/bin/tsc', '-p', 'test/fixtures/types'];
  expect(spawnSync(process.execPath, compiler, { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});

test.each([[[['x', 'y']]], [[['x', 'y'], 'x']], [['x', 'y']]])(
  'choice with the arguments %j shows the right call',
  (args) => {
    expect(() => Reflect.apply(choice, undefined, args)).toThrow("choice('a', ['a', 'b'])");
  },
);
