import { expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { controlsOf } from '../../reports/workbench/worker/controls.ts';
import { withField } from '../../reports/workbench/write-field.ts';

const START = `question: Why?
duration: 5s
parts:
  users: { type: clients, rate: 5/s, calls: api }
  base: &base { type: server, instances: 3 }
  api:`;

const instancesIn = (text) =>
  controlsOf(text, parseDesign(text, 'a').design).find(({ component }) => component === 'api');

test.each([
  [' { type: server, Copies:  2 } # two', ' { type: server, Copies:  5 } # two'],
  [' { type: server }', ' { type: server, instances: 5 }'],
  [' { calls: [base], type: server }', ' { instances: 5, calls: [base], type: server }'],
  ['\n    type: server\n    "instances": "2 | 3" # two', '\n    type: server\n    "instances": 5 # two'],
  [' # {\n     type: server # web', ' # {\n     type: server # web\n     instances: 5'],
  ['\n    { type: server }', '\n    { type: server, instances: 5 }'],
  ['\n    <<: *base\n', '\n    <<: *base\n    instances: 5\n'],
  [' *base', ' { <<: *base, instances: 5 }'],
])('a control changes only its value in %j', (before, after) => {
  const source = START + before;
  const { from, until, text } = withField(source, instancesIn(source), '5');
  expect(source.slice(0, from) + text + source.slice(until)).toBe(START + after);
  expect(instancesIn(START + after)).toMatchObject({ value: '5', minimum: 1 });
});
