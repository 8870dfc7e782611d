/** CI workflow templates. They install dependencies, run the scenarios and any test, and upload the reports. */
import { quoted as shellQuoted } from '../../../sim/base/shell-quote.ts';

export interface Steps {
  /** The commands, in order. */
  readonly commands: readonly string[];
  /** The working directory relative to the repository root, or '' for the root. */
  readonly folder: string;
  /** A search that follows the commands: a short one for pull requests, and a long one nightly. */
  readonly search?: Search;
}

interface Search {
  readonly command: string;
  /** Whether the job must install PostgreSQL. */
  readonly postgres: boolean;
  /** Whether the job must install Go. */
  readonly go: boolean;
}

const SHORT = '5m';
const LONG = '40m';

// A JSON string is valid YAML, and escapes any special characters.
const quoted = (text: string): string => JSON.stringify(text);

const within = (folder: string, path: string): string => (folder === '' ? path : `${folder}/${path}`);

/** GitLab expands variables and patterns in the path of an artifact, so `?` stands for each special character. */
const gitlabPath = (path: string): string => path.replaceAll(/[$*?[\]{}]/g, '?');

const NIGHTLY = `
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: '17 3 * * *'`;

/** GitHub's Ubuntu runners already have PostgreSQL. */
const githubSearch = ({
  command,
  go,
}: Search): string => `${go ? '\n      - uses: actions/setup-go@v7\n        with:\n          go-version: stable' : ''}
      - if: github.event_name == 'pull_request'
        run: ${quoted(`${command} --time ${SHORT} --seed 1`)}
      - if: github.event_name != 'pull_request'
        run: ${quoted(`${command} --time ${LONG}`)}
      # The summary says how many writes were tested. With --strict, a search fails if it left any out.
      - if: always()
        run: ${quoted('cat orrery-report/*.search.md >> "$GITHUB_STEP_SUMMARY" || true')}`;

const SOURCE_HINT = "An HTML report contains the scenario's code and the files that it imports.";

const reportHint = (search: Search | undefined): string =>
  search
    ? 'Open the .search.html file for the findings, and for all that was not tested.'
    : 'Open index.html for a report of each run and its failures.';

const GITLAB_RULES = `
  # Add a nightly schedule under Build > Pipeline schedules.
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      variables: { SEARCH: --time ${SHORT} --seed 1 }
    - if: $CI_PIPELINE_SOURCE == "schedule"
      variables: { SEARCH: --time ${LONG} }`;

function gitlabSearch({ command, postgres, go }: Search): readonly string[] {
  const packages = [...(postgres ? ['postgresql'] : []), ...(go ? ['golang-go'] : [])].join(' ');
  return [...(packages === '' ? [] : [`apt-get update && apt-get install -y ${packages}`]), `${command} $SEARCH`];
}

export const githubWorkflow = ({ commands, folder, search }: Steps): string => `name: orrery
on:${search ? NIGHTLY : ' [push, pull_request]'}
permissions:
  contents: read
jobs:
  scenarios:
    runs-on: ubuntu-latest
${folder === '' ? '' : `    defaults:\n      run:\n        working-directory: ${quoted(folder)}\n`}    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
${commands.map((command) => `      - run: ${quoted(command)}`).join('\n')}${search ? githubSearch(search) : ''}
      # ${reportHint(search)}
      # ${SOURCE_HINT}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: orrery-report
          path: ${quoted(within(folder, 'orrery-report'))}
`;

export const gitlabWorkflow = ({ commands, folder, search }: Steps): string => `scenarios:
  image: node:26${search ? GITLAB_RULES : ''}
  script:
${[...(folder === '' ? [] : [`cd ${shellQuoted(folder.replace(/^-/, './-'))}`]), ...commands, ...(search ? gitlabSearch(search) : [])].map((command) => `    - ${quoted(command)}`).join('\n')}
  artifacts:
    when: always
    # ${reportHint(search)}
    # ${SOURCE_HINT}
    paths:
      - ${quoted(gitlabPath(within(folder, 'orrery-report')))}
`;
