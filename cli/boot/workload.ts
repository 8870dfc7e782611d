/** Estimates what a command line will run, before it is parsed. A wrong estimate only costs time. */

export type Workload = 'compose' | 'design' | 'other';

/** The usual names of Compose files. Others are recognised by their content, when they are loaded. */
const COMPOSE_NAME = /(?:^|[\\/])(?:docker-)?compose\b[^\\/]*$/i;

/** `design` is one run of one YAML design. */
export function workloadOf([command = '', ...words]: readonly string[]): Workload {
  const yamlFiles = words.filter((word) => /\.ya?ml(#.*)?$/i.test(word));
  if (['run', 'search'].includes(command) && yamlFiles.some((word) => COMPOSE_NAME.test(word))) return 'compose';
  return command === 'run' && yamlFiles.length === 1 ? 'design' : 'other';
}
