/** Returns the setting that excludes this data from experiments. It is valid in both YAML and JavaScript. */
export function ignoreLine(data: readonly string[]): string {
  const names = data.map((name) => (/^[ -&(-[\]-~]*$/.test(name) ? `'${name}'` : JSON.stringify(name)));
  return `defaultChecks: { ignore: [${names.join(', ')}] }`;
}
