/** A small design, and shorthands for parsing one. */
import { expect } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';

export const STORM = `
question: The database is slow for three seconds. Does the service come back by itself?
duration: 14s
components:
  app: { type: clients, rate: 150/s, calls: { checkout: { timeout: 250ms, retries: 4 | 0, backoff: 10ms } } }
  checkout: { type: server, cores: 4, service time: 1ms, calls: database }
  database: { type: server, cores: 2, service time: exponential 8ms }
faults:
  - { slow: database, by: 10x, at: 4s, for: 3s }
checks:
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
