/** Rule: tests use the shared helpers for the command and for folders, and the preferred YAML spellings. */
import type { Rule } from './finding.ts';
import { isInside } from './layers.ts';

const CONVENTIONS = [
  {
    pattern: /dist\W+cli\W+orrery\.js\b/,
    advice: 'start the command with test/support/command.ts',
    except: ['test/support/command.ts'],
  },
  {
    pattern: /mkdtemp(Sync)?\(.*\btmpdir\(/,
    advice: 'make the folder with test/support/folders.ts',
    // A scenario imports the HAR builder, outside Jest.
    except: ['test/support/folders.ts', 'test/programs/har/builder.ts'],
  },
  {
    pattern: /(^|\\n|['`])(parts|promises):|\w: \{ is: [a-z$]|\{ type: [a-z ]+,[^{}]* (copies|work): /,
    advice: 'write the preferred YAML keys, such as components, checks, type, instances and service time',
    // These test the old spellings.
    except: [
      'test/design/aliases.test.ts',
      'test/learn/into/fill-into.test.ts',
      'test/released/designs.test.ts',
      'test/reports/editor-assistance.test.ts',
      'test/reports/workbench-fields.test.ts',
      'test/reports/workbench.test.ts',
    ],
  },
];

export const testConventions: Rule = (modules) =>
  CONVENTIONS.flatMap(({ pattern, advice, except }) =>
    modules
      .filter(({ path }) => path.startsWith('test/') && !isInside(path, ['test/tidy/', ...except]))
      .flatMap(({ path, lines }) =>
        lines.flatMap((text, i) =>
          pattern.test(text) ? [{ path, line: i + 1, rule: 'test convention', advice }] : [],
        ),
      ),
  );
