/** The report section that lists what ran, what the simulator does not model, and what the report omits. */
import type { RunResult } from '../../sim/run/result.ts';
import { sessionCount } from '../views/charts.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { counted, grouped, instant, length } from '../../explain/base/quantity.ts';
import { recordedWindowOf } from '../../explain/facts/recording.ts';
import { versionsOf } from '../views/versions.ts';
import { valueText } from '../../explain/base/value-text.ts';

const ACTOR_CONNECTIONS =
  'Connections between actors have no handshake, window or acknowledgement traffic; a stream retransmits after 200 ms, doubling to 3 s, and resets after 15 s.';
const PROGRAM_CONNECTIONS = 'The TCP connections of programs have no congestion control.';

function connectionLimits({ nodes }: RunResult): string[] {
  const machines = nodes.filter(({ role, service }) => role === 'program' || service !== undefined).length;
  return [...(machines < nodes.length ? [ACTOR_CONNECTIONS] : []), ...(machines > 0 ? [PROGRAM_CONNECTIONS] : [])];
}

/** The other limitations of the simulator that affect how results should be read. */
const NOT_MODELLED: readonly string[] = [
  'Garbage collection, memory pressure and thread scheduling inside a node, except as pause and slow faults.',
  'Byzantine faults: a node may be slow, crash or have a wrong clock, but it follows its protocol.',
  'This report shows all times on one global virtual clock; each node sees only its local clock.',
];

export function environmentSection(result: RunResult): Markup {
  return html`<section id="environment" aria-labelledby="environment-title">
    <h2 id="environment-title">Environment and limitations</h2>
    <div class="columns">
      <div>
        <h3>This run</h3>
        ${list(runFacts(result))}
      </div>
      <div>
        <h3>Parameters</h3>
        ${list(Object.entries(result.params).map(([name, value]) => [name, paramText(result, name, value)]))}${nodeTable(result)}
      </div>
      <div>
        <h3>Not modelled</h3>
        <ul>
          ${[...connectionLimits(result), ...NOT_MODELLED].map((limit) => html`<li>${limit}</li>`)}
        </ul>
        <h3>Omitted from this report</h3>
        ${leftOut(result)}
      </div>
    </div>
  </section>`;
}

/** Formats a parameter, with a unit if it is a duration. */
const paramText = ({ durations }: RunResult, name: string, value: unknown): string =>
  typeof value === 'number' && durations?.includes(name) === true ? length(value) : valueText(value);

type Fact = readonly [name: string, value: string];

function runFacts(result: RunResult): Fact[] {
  const { network, engine, operations, healedAt, serviceRequests: log } = result;
  const { clients, hosts } = sessionCount(operations);
  const healed = healedAt === undefined ? 'never' : healedAt === 0 ? 'no faults' : instant(healedAt);
  return [
    ['orrery', result.version],
    ...versionsOf(result),
    ['result schema', String(result.schemaVersion)],
    ['seed', result.hasVariedTiming ? `${result.seed}, with varied timing` : result.seed],
    ['digest', result.digest],
    ['virtual time', instant(engine.reached)],
    ['events', `${grouped(engine.events)}, at most ${grouped(engine.mostAtOneInstant)} at one instant`],
    [
      'messages',
      `${grouped(network.sent)} sent, ${grouped(network.duplicated)} duplicated, ${grouped(network.delivered)} delivered, ${grouped(network.dropped)} dropped, ${grouped(network.inFlight)} in flight at the end`,
    ],
    ['operations', `${grouped(operations.length)} by ${counted(clients, 'client')} on ${counted(hosts, 'node')}`],
    ...(log === undefined ? [] : [['service requests', grouped(log.requests.length + log.omitted)] as const]),
    ...(result.experiment === undefined ? [['last fault ended', healed] as const] : []),
  ];
}

const list = (facts: readonly Fact[]): Markup =>
  facts.length === 0
    ? html`<p class="quiet">None.</p>`
    : html`<dl class="facts">
        ${facts.map(
          ([name, value]) =>
            html`<div>
              <dt>${isolated(name)}</dt>
              <dd>${isolated(value)}</dd>
            </div>`,
        )}
      </dl>`;

/** Lists the nodes by role, region and zone. */
function nodeTable({ nodes }: RunResult): Markup {
  const groups = new Map<string, string[]>();
  const spread = new Set(nodes.map(({ region, zone }) => `${region}/${zone}`)).size > 1;
  for (const { id, role, zone, region } of nodes) {
    const key = spread ? `${role} in ${region}/${zone}` : role;
    groups.set(key, [...(groups.get(key) ?? []), id]);
  }
  const facts = [...groups].map(([key, ids]): Fact => [
    key,
    ids.length > 12 ? `${ids.slice(0, 12).join(' ')} … ${counted(ids.length, 'node')}` : ids.join(' '),
  ]);
  return html`<h3>Nodes</h3>
    ${list(facts)}`;
}

function leftOut(result: RunResult): Markup {
  const { trace, engine } = result;
  const partly = recordedWindowOf(result);
  const items: Markup[] = [];
  if (trace === undefined)
    items.push(html`<li><strong>No trace was recorded</strong>, so there is no diagram or event list.</li>`);
  else {
    if (partly !== undefined)
      items.push(
        html`<li class="warning">
          <strong>Only a window was recorded</strong>: ${length(partly[1] - partly[0])} of the ${length(engine.reached)}
          that ran. The diagram and the event list have no data outside this window.
        </li>`,
      );
    items.push(
      html`<li>
        The trace covers ${instant(trace.from)} to ${instant(trace.to)}: ${counted(trace.at.length, 'row')}.
      </li>`,
    );
    if (trace.omitted > 0)
      items.push(
        html`<li class="warning"><strong>Truncated</strong>: ${counted(trace.omitted, 'row')} did not fit.</li>`,
      );
    else if (partly === undefined) items.push(html`<li>Nothing was truncated.</li>`);
    items.push(
      html`<li>The report stores the states of your own nodes, and computes those of models by replaying the run.</li>`,
    );
  }
  return html`<ul>
    ${items}
  </ul>`;
}
