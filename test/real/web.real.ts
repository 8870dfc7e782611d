import { setImmediate } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { EventSource } from 'eventsource';
import { WebSocket as WsClient } from 'ws';
import { expectRecorded, realTest, recorded, type Observations } from './recording.ts';
import { mailbox, outcome, type WebCase } from './web-case.ts';
import { WEB_CASES } from './web-cases.ts';
import { Loopback } from './web-loopback.ts';

async function observe({ server, client, fault }: WebCase, WebSocket: unknown): Promise<unknown> {
  const { report, reports } = mailbox();
  const loopback = await Loopback.start(server(report));
  const [host, other] = loopback.hosts;
  const inject = async (): Promise<void> => {
    loopback[fault]();
    // The client reads the end of its connections in the next turns of the event loop.
    for (let turns = 0; turns < 5; turns++) await setImmediate();
  };
  const origins = { http: `http://${host}`, other: `http://${other}`, ws: `ws://${host}` };
  let timer: NodeJS.Timeout;
  const timeout = new Promise((resolve) => (timer = setTimeout(resolve, 15_000, 'the client hangs')));
  try {
    const result = await Promise.race([
      timeout,
      outcome(client({ ...origins, WebSocket, EventSource, reports, inject })),
    ]);
    const names = { [host]: 'server', [other]: 'other' };
    return JSON.parse(JSON.stringify(result).replaceAll(/127\.0\.0\.1:\d+/g, (address) => names[address]));
  } finally {
    clearTimeout(timer);
    loopback.kill();
  }
}

async function observeAll(names: string[], WebSocket: unknown): Promise<Observations> {
  const observations: Observations = {};
  for (const name of names) observations[name] = await observe(WEB_CASES[name], WebSocket);
  return observations;
}

realTest("Node's fetch and WebSocket behave as recorded", {}, async () => {
  const observations = await observeAll(Object.keys(WEB_CASES), WebSocket);
  expectRecorded('web', `Node ${process.versions.node} with ws 8.23.4 as the server`, observations);
});

realTest("Node's fetch, and ws as the client, behave as recorded unless a case says otherwise", {}, async () => {
  const names = Object.keys(WEB_CASES).filter((name) => WEB_CASES[name].wsClient === undefined);
  const recording = recorded('web');
  expect(await observeAll(names, WsClient)).toEqual(Object.fromEntries(names.map((name) => [name, recording[name]])));
});
