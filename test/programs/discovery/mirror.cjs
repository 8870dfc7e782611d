// Prints everything by which a program could tell that its request is observed.
const { format, inspect, isDeepStrictEqual, types } = require('node:util');
const v8 = require('node:v8');
const express = require('express');

function traitsOf(body) {
  const { port1, port2 } = new MessageChannel();
  port1.postMessage(body);
  port2.close();
  const own = (body.own = {});
  return [
    types.isProxy(body),
    Object.getPrototypeOf(body) === Object.prototype,
    Array.isArray(body.tags),
    body.own === own,
    Object.keys(body),
    inspect(body, { depth: inspect.defaultOptions.depth }),
    format('%o', body),
    isDeepStrictEqual(structuredClone({ body }).body, body),
    v8.deserialize(v8.serialize(body)),
    Object.freeze(body).tags,
  ];
}

const app = express().use(express.json({ verify: (req, _res, bytes) => (req.text = String(bytes)) }));
app.post('/mirror', (req, res) => {
  console.log(JSON.stringify([traitsOf(req.body), traitsOf(JSON.parse(req.text))]));
  res.sendStatus(req.body.tags && req.body.about ? 200 : 400);
});
app.listen(3000);
