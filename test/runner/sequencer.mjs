import Sequencer from '@jest/test-sequencer';

const STARTS_COMMANDS = /\/test\/(?:cli\/|testing\/|manual\.)/;
const OF_ALL_PAGES = /\/test\/reports\/every-failure\.browser\.ts$/;
/** These files loop over all designs or mutants, and shard themselves (test/support/shard.ts). */
const OF_ALL_DESIGNS =
  /\/test\/(?:search\/(?:naive|sound)-designs[\w-]*|bench\/mutants|scenarios\/scenarios)\.validate\.ts$/;

export default class extends Sequencer {
  shard(tests, options) {
    const isOfAll = ({ path }) => OF_ALL_DESIGNS.test(path);
    return [
      ...tests.filter(isOfAll),
      ...super.shard(
        tests.filter((test) => !isOfAll(test)),
        options,
      ),
    ];
  }

  /** Starts the longest files first, so that no core is idle at the end. */
  sort(tests) {
    const [long, others] = [[], []];
    for (const test of super.sort(tests))
      ([STARTS_COMMANDS, OF_ALL_PAGES, OF_ALL_DESIGNS].some((names) => names.test(test.path)) ? long : others).push(
        test,
      );
    return [...long, ...others];
  }
}
