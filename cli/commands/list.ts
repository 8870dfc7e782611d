/** `orrery list`: the scenarios of a project, or the bundled ones, their questions and their parameters; those that answer one question side by side. */
import { Chalk } from 'chalk';
import { bundledList } from '../load/bundled-list.ts';
import type { Call } from './registry.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { projectAt } from '../project/project.ts';
import type { ListedScenario } from '../load/scenario-list.ts';

const asData = (designs: readonly ListedScenario[]) =>
  designs.map(({ name, question, params, seed }) => ({
    name,
    question,
    seed,
    // The other designs that answer the question.
    others: designs.flatMap((other) => (other.name === name ? [] : [other.name])),
    params: params.map((param) => ({ name: param.name, kind: param.kind, default: param.default, doc: param.doc })),
  }));

interface ListArguments {
  readonly json: boolean;
  readonly bundled: boolean;
}

export async function listScenarios({ json, bundled }: ListArguments, call: Call): Promise<ExitCode> {
  const { terminal } = call;
  const own = bundled ? undefined : await ownScenarios(call);
  const listed = own ?? (await bundledList());
  if (json) {
    terminal.out(JSON.stringify({ schemaVersion: 1, scenarios: listed.flatMap(asData) }, null, 2));
    return ExitCode.asExpected;
  }
  const { bold, dim } = new Chalk({ level: terminal.colour ? 1 : 0 });
  for (const [i, designs] of listed.entries()) {
    if (i > 0) terminal.out('');
    for (const { name, question, params, hasMore } of designs) {
      terminal.out(bold(name));
      terminal.out(`  ${question}`);
      for (const param of params) terminal.out(dim(`  --param ${param.name}=${param.shown}  ${param.doc}`));
      if (hasMore) terminal.out(dim('  --param <component>.<field>=<value>  any field of the design'));
    }
  }
  return ExitCode.asExpected;
}

/** Those of the project, file by file: designs in one file answer one question. undefined: there is no project. */
async function ownScenarios(call: Call): Promise<readonly (readonly ListedScenario[])[] | undefined> {
  const { configuration, terminal } = call;
  const project = projectAt(process.cwd(), configuration);
  if (project === undefined) return undefined;
  const { loadProject } = await import('../project/load-project.ts');
  const { listed } = await import('../load/scenario-list.ts');
  const { loaded, failures } = await loadProject(project);
  for (const { message } of failures) terminal.err(`warning: ${message}`);
  const count = `${loaded.length} ${loaded.length === 1 ? 'scenario' : 'scenarios'}`;
  terminal.err(`project ${project.root}: ${count} (--bundled lists those that come with orrery)`);
  return project.files
    .map((file) => loaded.filter((one) => one.file === file).map(({ scenario }) => listed(scenario)))
    .filter((designs) => designs.length > 0);
}
