/** CI workflow templates. They install dependencies, run the scenarios and any test, and upload the reports. */

export interface Steps {
  /** The commands, in order. */
  readonly commands: readonly string[];
  /** The working directory relative to the repository root, or '' for the root. */
  readonly folder: string;
}

// A JSON string is valid YAML, and escapes any special characters.
const quoted = (text: string): string => JSON.stringify(text);

const within = (folder: string, path: string): string => (folder === '' ? path : `${folder}/${path}`);

export const githubWorkflow = ({ commands, folder }: Steps): string => `name: orrery
on: [push, pull_request]
permissions:
  contents: read
jobs:
  scenarios:
    runs-on: ubuntu-latest
${folder === '' ? '' : `    defaults:\n      run:\n        working-directory: ${quoted(folder)}\n`}    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: lts/*
${commands.map((command) => `      - run: ${quoted(command)}`).join('\n')}
      # Open index.html for a report of each run and its failures.
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: orrery-report
          path: ${quoted(within(folder, 'orrery-report'))}
`;

export const gitlabWorkflow = ({ commands, folder }: Steps): string => `scenarios:
  image: node:lts
  script:
${[...(folder === '' ? [] : [`cd ${quoted(folder)}`]), ...commands].map((command) => `    - ${quoted(command)}`).join('\n')}
  artifacts:
    when: always
    # Open index.html for a report of each run and its failures.
    paths:
      - ${quoted(within(folder, 'orrery-report'))}
`;
