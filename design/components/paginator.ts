/** The `paginator` component. */
import { pageReader } from '../../models/isolation/page-reader.ts';
import { rowsShownOnce } from '../../models/isolation/rows-shown-once.ts';
import { field, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { anyText, count, oneOf } from '../core/value-types.ts';
import type { ComponentCheck } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { asNode, refOf, refOrRefs, refsOf } from '../framework/site.ts';
import { pathTo, problemIf } from '../framework/validation.ts';
import { ISOLATION, singleShardProblems } from './sql-database.ts';
import { timeoutField } from '../framework/standard-fields.ts';

const SOURCE = field('source', anyText, 'The SQL database to list.', {
  isRequired: true,
  key: 'lists',
  refersTo: 'sql database',
});
const PAGINATION = field(
  'pagination',
  oneOf(term('cursor', { synonyms: ['keyset'] }), 'offset', 'snapshot'),
  'How the next page is found. `snapshot` requires a database with `repeatable read` or `serializable` isolation.',
  { default: 'cursor', key: 'by' },
);
const PAGE_SIZE = field('page size', count, 'The number of rows per page.', {
  default: '10',
  key: 'rows',
  keywords: unlimited(LIMITS.freeCount),
  limit: upTo(LIMITS.freeCount),
});
const TIMEOUT = timeoutField('The maximum time to wait for each SQL statement.');

/** Clients write the keys k1, k2 and so on. */
const KEY_PREFIX = 'k';

const pages: ComponentCheck = {
  traffic: (subject) => ({ writesTo: refsOf(subject, valueOf(subject.component, SOURCE)) }),
  build: (subject) =>
    subject
      .use({ rowsShownOnce })
      .rowsShownOnce({ name: subject.name, reader: refOf(subject, subject.component.name) }),
};

export const PAGINATOR: ComponentType = {
  ...term('paginator', { key: 'page reader' }),
  description: 'Repeatedly lists, page by page, the rows that clients write to a SQL database.',
  fields: [SOURCE, PAGINATION, PAGE_SIZE, TIMEOUT],
  notCallable: 'call the database that it lists',
  checks: { pages },
  isScopeOf: ['latency'],
  validate(component, design) {
    const database = design.components.get(valueOf(component, SOURCE));
    if (database?.type.name !== 'sql database' || design.isUnparsed(database, ISOLATION)) return [];
    const sharded = singleShardProblems(component, SOURCE, database.name, design);
    if (sharded.length > 0) return sharded;
    const isReadCommitted = design.valuesOf(database, ISOLATION).every((level) => level === 'read committed');
    return problemIf(
      isReadCommitted && design.valuesOf(component, PAGINATION).includes('snapshot'),
      pathTo(component, PAGINATION),
      `read committed takes a new snapshot for each page; set \`isolation: repeatable read\` on "${database.name}"`,
    );
  },
  build: (component, site) =>
    asNode({
      actor: site.use({ pageReader }).pageReader({
        store: refOrRefs(site, valueOf(component, SOURCE)),
        list: KEY_PREFIX,
        by: valueOf(component, PAGINATION),
        size: valueOf(component, PAGE_SIZE),
        timeout: valueOf(component, TIMEOUT),
      }),
    }),
};
