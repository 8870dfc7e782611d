/** A small design, and shorthands for parsing one. */
import { expect } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';

export const STORM = `
question: The database is slow for three seconds. Does the service come back by itself?
run: 14s
parts:
  app: { is: clients, rate: 150/s, calls: { checkout: { timeout: 250ms, retries: 4 | 0, backoff: 10ms } } }
  checkout: { is: server, cores: 4, work: 1ms, calls: database }
  database: { is: server, cores: 2, work: exponential 8ms }
faults:
  - { slow: database, by: 10x, at: 4s, for: 3s }
promises:
  recovery: within 5s
`;

export const problemsIn = (source) =>
  parseDesign(source, 'design').problems.map(
    ({ line, column, path, message }) => `${line}:${column} ${path}: ${message}`,
  );
export const scenarioIn = (source) => {
  const { design, problems } = parseDesign(source, 'design');
  expect(problems).toEqual([]);
  return scenarioOf(design);
};
