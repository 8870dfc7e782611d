/** Retry storms below saturation, and the replay of a design with faults. */
import { describe, expect, test } from '@jest/globals';
import { simulator } from '../../../cli/learn/simulator.ts';
import { parseDesign } from '../../../design/index.ts';
import { predict } from '../../../learn/predict/index.ts';
import { bottleneckSentence, times } from '../../../reports/prediction/cells.ts';
import { predictionPage } from '../../../reports/prediction/prediction-page.ts';

/** The server saturates at 100/s, which is twice the load. */
function ask(call, question = {}, server = '', rest = '') {
  const text = `question: What if?
duration: 22s
network: { latency: none }
components:
  users: { type: clients, rate: 50/s, calls: { api: { ${call} } } }
  api: { type: server, cores: 2, service time: exponential 20ms${server} }
${rest}`;
  const { design, problems } = parseDesign(text, 'test');
  expect(problems).toEqual([]);
  return predict(design, { seed: '1', replications: 7, ...question }, simulator());
}

const STORM = 'timeout: 150ms, retries: 2, backoff: none';
const codes = ({ warnings }) => warnings.map(({ code }) => code);

describe('a design with eager retries @slow', () => {
  test('collapses below saturation, which is still that of the utilisation law', () => {
    const prediction = ask(STORM, { load: 1.6, hasCurve: true });
    const { collapse, saturation, rows, curve } = prediction;
    expect(codes(prediction)).toContain('collapse');
    expect(collapse.collapsedRuns).toBeGreaterThan(3);
    expect(collapse.lowestLoad).toBeLessThan(1.6);
    expect(Math.abs(saturation[0].load.value / 2 - 1)).toBeLessThan(0.08);
    expect(bottleneckSentence(prediction)).toContain(times(collapse.lowestLoad));
    for (const { predicted } of rows) expect(predicted.throughputPerSecond.high).toBeLessThan(80 * 1.2);
    expect(curve[0].errorRate.value).toBeLessThan(0.01);
    expect(curve.at(-1).errorRate.value).toBeGreaterThan(0.5);
    const head = { title: '', question: '', seed: '1', command: '' };
    const marks = predictionPage(head, prediction, 'predicted', { style: '' }).match(/class="failing"/g);
    expect(marks).toHaveLength(curve.filter(({ errorRate }) => errorRate.value >= 0.01).length);
  });

  test('has the typical run as its estimate if only a few runs collapse', () => {
    const { collapse, rows } = ask(STORM, { load: 1.25, replications: 15 });
    expect([collapse.collapsedRuns > 0, collapse.collapsedRuns < 8]).toEqual([true, true]);
    expect(rows[0].predicted.errorRate.value).toBeLessThan(0.01);
    expect(rows[0].predicted.errorRate.high).toBeGreaterThan(0.1);
  });

  test('gives the load of a storm, but no warning, at a load that is safe', () => {
    const prediction = ask(STORM, { load: 0.4 });
    expect(codes(prediction)).toEqual([]);
    expect(prediction.collapse.lowestLoad).toBeGreaterThan(0.6);
    expect(prediction.collapse.lowestLoad).toBeLessThan(1.6);
  });
});

test.each([
  ['timeouts without retries', 'timeout: 30ms', ''],
  ['errors that do not depend on the load', 'timeout: 1m, retries: 1, backoff: none', ', error rate: 70%'],
])('%s are no collapse @slow', (_, call, server) => expect(ask(call, {}, server).collapse).toBeUndefined());

test.each([{}, { isReplay: true }, { params: { faults: 'none' } }])(
  'the replay of %j has no faults @slow',
  (question) => {
    const rest = 'faults: [{ crash: api, at: 5s, for: 8s }]\nrecorded: { users: { rate: 50/s, error rate: 0% } }';
    const [users] = ask('timeout: 1s', question, '', rest).rows;
    expect([users.replayed.errorRate, users.disagrees]).toEqual([0, []]);
    expect(users.predicted.errorRate.value > 0.2).toBe(Object.keys(question).length === 0);
  },
);
