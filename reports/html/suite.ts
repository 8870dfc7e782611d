/**
 * The HTML index of a suite: a gallery of runs by topic, with unexpected results first and each broken design beside
 * its correct variants. Only the search box needs a script. The style sheet implements the outcome filter.
 */
import { html, isolated, type Markup } from '../base/markup.ts';
import { counted, grouped } from '../../explain/base/quantity.ts';
import { groupByTopic, type Topic } from '../base/scenario-topics.ts';
import { isAsExpected, nameOf, type ReportEntry, seedOf } from '../model/entry.ts';
import { documentOf } from './document.ts';
import type { PageAssets } from './report.ts';
import { expectationMark } from './status-mark.ts';
import { type Category, categoryOf, questionOf, suiteCard, titleLink } from './suite-card.ts';
import { SUITE_SCRIPT } from './suite-script.ts';

export interface SuiteOptions {
  /** The style sheet to embed. */
  readonly assets: Pick<PageAssets, 'style'>;
  /**
   * The title of the index.
   * @defaultValue `'Orrery scenarios'`
   */
  readonly title?: string;
  /**
   * The file names of the other reports in the index's folder, to which it also links.
   * @defaultValue None.
   */
  readonly otherReports?: readonly string[];
}

type Entries = readonly ReportEntry[];

/** The tag that puts a scenario among the starting points at the top of the index. */
const START_HERE = 'start here';

const FILTERS: readonly (readonly [category: Category, text: string])[] = [
  ['unexpected', 'unexpected'],
  ['expected-failure', 'expected failures'],
  ['passed', 'passed'],
];

/** Renders the HTML index of a suite of runs: a searchable gallery by topic that links to each run's report. */
export function suiteIndex(
  entries: Entries,
  { assets, title = 'Orrery scenarios', otherReports = [] }: SuiteOptions,
): string {
  const unexpected = entries.filter((entry) => !isAsExpected(entry));
  const expected = entries.filter(isAsExpected);
  const topics = groupByTopic(expected, ({ tags }) => tags);
  const groupOf = variantGroups(entries);
  const isSearchable = entries.length > 1;
  const untitled = unexpected.length > 0 ? 'Expected results' : 'Results';
  const body = html`<div class="gallery">
    ${header(entries, title)}
    <main>
      ${isSearchable && controls(entries)} ${unexpected.length > 0 && unexpectedSection(unexpected)}
      ${
        isSearchable &&
        html`<section class="topic" id="matches">
          <h2>Best matches first</h2>
          <div class="cards"></div>
        </section>`
      }
      ${topics.length > 1 && topicLinks(topics)} ${topics.length > 1 && startingPoints(expected, groupOf)}
      ${topics.map(
        ({ heading = untitled, items }, i) =>
          html`<section class="topic" id="topic-${i + 1}">
            <h2>${isolated(heading)}</h2>
            <div class="cards">${topicCards(items, groupOf)}</div>
          </section>`,
      )}
      ${otherReports.length > 0 && otherReportsSection(otherReports)}
    </main>
  </div>`;
  return documentOf({ title, body, assets: { style: assets.style, ...(isSearchable && { script: SUITE_SCRIPT }) } });
}

const inCategory = (entries: Entries, category: Category): Entries =>
  entries.filter((entry) => categoryOf(entry) === category);

function header(entries: Entries, title: string): Markup {
  const unexpected = inCategory(entries, 'unexpected').length;
  const failures = inCategory(entries, 'expected-failure').length;
  const runs = counted(entries.length, 'run');
  const sentence =
    unexpected === 0
      ? `${entries.length === 1 ? 'The run' : `All ${runs}`} had the expected outcome.`
      : `${grouped(unexpected)} of ${runs} did not have the expected outcome.`;
  const note = `${counted(failures, 'run')} violated a check as expected, to demonstrate a broken design.`;
  return html`<header class="verdict is-${unexpected === 0 ? 'held' : 'violated'}">
    <h1>${expectationMark(unexpected === 0)} <span class="scenario">${isolated(title)}</span></h1>
    <p class="sentence">${sentence}</p>
    <p class="quiet">${failures > 0 && note} Open a scenario to see its faults, checks and timeline.</p>
  </header>`;
}

/** Renders the search box, which stays hidden until the script runs, and the outcome filter. */
function controls(entries: Entries): Markup {
  const choice = (id: string, text: string, count: number): Markup =>
    html`<label
      ><input type="radio" name="shown" id="show-${id}" ${id === 'all' && html`checked`} /> ${text}
      <span class="quiet">${grouped(count)}</span></label
    >`;
  const filters = FILTERS.flatMap(([category, text]) => {
    const count = inCategory(entries, category).length;
    return count === 0 ? [] : [choice(category, text, count)];
  });
  return html`<div class="gallery-controls">
    <div id="search-box" role="search" hidden>
      <input
        type="search"
        id="scenario-search"
        aria-label="Search scenarios"
        placeholder="Search for a topic or a symptom"
        spellcheck="false"
      />
    </div>
    ${
      filters.length > 1 &&
      html`<fieldset class="choices">
        <legend class="quiet">Show</legend>
        ${choice('all', 'all', entries.length)}${filters}
      </fieldset>`
    }
    <p id="match-count" class="quiet" role="status"></p>
  </div>`;
}

const unexpectedSection = (entries: Entries): Markup =>
  html`<section class="topic" id="unexpected">
    <h2>Unexpected results</h2>
    <div class="cards">${entries.map((entry) => suiteCard(entry))}</div>
  </section>`;

const otherReportsSection = (files: readonly string[]): Markup =>
  html`<section id="other-reports">
    <h2>Earlier reports in this folder</h2>
    <ul>
      ${files.map((file) => html`<li><a href="${encodeURIComponent(file)}">${isolated(file)}</a></li>`)}
    </ul>
  </section>`;

const topicLinks = (topics: readonly Topic<ReportEntry>[]): Markup =>
  html`<nav class="topic-links" aria-label="Topics">
    ${topics.map(
      ({ heading = '', items }, i) =>
        html`<a href="#topic-${i + 1}">${isolated(heading)} <span class="quiet">${grouped(items.length)}</span></a>`,
    )}
  </nav>`;

/** Renders the first variant of each design that is tagged as a starting point, with a link to its fix. */
function startingPoints(entries: Entries, groupOf: GroupOf): Markup | false {
  const tagged = entries.filter(({ tags }) => tags?.some((tag) => tag.toLowerCase() === START_HERE));
  const cards = groupVariants(tagged, groupOf).map((variants) => {
    const [broken] = inCategory(variants, 'expected-failure');
    const [fix] = inCategory(variants, 'passed');
    const first = broken ?? (variants[0] as ReportEntry);
    return html`<li>
      <h3>${titleLink(first)}</h3>
      <p>${isolated(questionOf(first))}</p>
      ${broken !== undefined && fix !== undefined && html`<p class="quiet">Fix: ${titleLink(fix)}</p>`}
    </li>`;
  });
  return (
    cards.length > 0 &&
    html`<section class="starting-points">
      <h2>Start here</h2>
      <ul>
        ${cards}
      </ul>
    </section>`
  );
}

/** Renders the designs that have both broken and correct variants side by side, followed by all other runs. */
function topicCards(entries: Entries, groupOf: GroupOf): readonly Markup[] {
  const pairs: Markup[] = [];
  const singles: Markup[] = [];
  for (const variants of groupVariants(entries, groupOf)) {
    const broken = inCategory(variants, 'expected-failure');
    const correct = inCategory(variants, 'passed');
    if (broken.length === 0 || correct.length === 0) singles.push(...variants.map((entry) => suiteCard(entry)));
    else {
      pairs.push(
        html`<div class="variants">
          <div>${broken.map((entry) => suiteCard(entry, 'Broken design'))}</div>
          <div>${correct.map((entry) => suiteCard(entry, 'Correct design'))}</div>
        </div>`,
      );
    }
  }
  return [...pairs, ...singles];
}

/** Returns a key that the variants of one design share. */
type GroupOf = (entry: ReportEntry) => string;

/**
 * Uses an entry's `group` if it has one. Otherwise variants are recognised by a common seed and the same first word in
 * their names or, if all runs were given one seed, by a name that extends another, as `shop-fenced` extends `shop`.
 */
function variantGroups(entries: Entries): GroupOf {
  const hasOneSeed = new Set(entries.map(seedOf)).size === 1;
  const names = entries.map(nameOf);
  return (entry) => {
    if (entry.group !== undefined) return `group ${entry.group}`;
    const name = nameOf(entry);
    if (!hasOneSeed) return `seed ${seedOf(entry)}\n${name.split('-')[0]}`;
    return `name ${names.find((other) => name.startsWith(`${other}-`)) ?? name}`;
  };
}

function groupVariants(entries: Entries, groupOf: GroupOf): readonly Entries[] {
  return [...Map.groupBy(entries, groupOf).values()];
}
