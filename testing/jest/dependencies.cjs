/**
 * Lets `jest --watch` and `--findRelatedTests` follow the paths that are no imports, such as those of `assertHolds` and of a
 * node's `main`. Any string that names an existing file counts.
 */
const { existsSync } = require('node:fs');
const { dirname, resolve } = require('node:path');

const PATH = /(?<=['"`])[^'"`\n]{1,200}\.(?:[cm]?[jt]sx?|ya?ml|json)(?=[#'"`])/g;

module.exports = {
  extract(code, file, imports) {
    const found = new Set(imports(code, file));
    for (const [text] of code.matchAll(PATH)) {
      // As in an import, `.js` may mean `.ts`. The path of `assertHolds` starts at the working directory.
      const names = [text, text.replace(/js(x?)$/, 'ts$1')];
      const paths = names.flatMap((name) => [resolve(dirname(file), name), resolve(name)]);
      for (const path of paths.filter(existsSync)) found.add(path);
    }
    return found;
  },
};
