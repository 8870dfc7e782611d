import { runFile } from '../../entries/programs.ts';

/** The operations of a scenario in clients/clients.ts, a line each. */
export async function historyOf(scenario: string, params: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const { operations } = await runFile('test/programs/clients/clients.ts', { scenario, params });
  return operations.map(({ f, key, input, outcome, output }) =>
    [f, key, textOf(input), '→', outcome, textOf(output)].filter((word) => word !== undefined).join(' '),
  );
}

const textOf = (value: unknown): string | undefined => (value === undefined ? undefined : JSON.stringify(value));
