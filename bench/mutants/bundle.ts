/** Bundles the search program with one source file mutated. */
import { readFileSync } from 'node:fs';
import { bundled } from '../base/bundled.ts';
import { inPackage, scenarioFile } from '../../harness/host/package-paths.ts';
import { mutated, type Mutant } from './mutant.ts';

/**
 * Bundles a scenario with search.ts into one module, unchanged if there is no mutant.
 * @throws ConfigError if the mutant does not apply.
 */
export async function searchProgram(scenario: string, mutant?: Mutant): Promise<string> {
  const path = mutant === undefined ? undefined : inPackage(mutant.file);
  // Mutate before the build, because an error in a plugin would be reported as a build error.
  const text = mutant === undefined ? '' : mutated(readFileSync(inPackage(mutant.file), 'utf8'), mutant);
  const contents = `import designs from ${JSON.stringify(scenarioFile(scenario))};
import { runSearch } from './bench/mutants/search.ts';
runSearch([designs].flat().find(({ name }) => name === ${JSON.stringify(scenario)}));`;
  return bundled({
    stdin: { contents, resolveDir: inPackage('.'), loader: 'ts' },
    plugins: [
      {
        name: 'planted-bug',
        setup({ onLoad }) {
          onLoad({ filter: /\.ts$/ }, (args) => (args.path === path ? { contents: text, loader: 'ts' } : undefined));
        },
      },
    ],
  });
}
