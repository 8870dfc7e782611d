const backend = require('./backend.cjs');

backend.use('apply', (request, next) => {
  if (request.op.op) request.$fixup([{ p: ['edits'], na: 1 }]);
  next();
});
backend.use('afterWrite', ({ snapshot }, next) => {
  const edits = snapshot.v - 1;
  if (snapshot.data.edits > edits) orrery.publish({ wrong: `${edits} edits were counted as ${snapshot.data.edits}` });
  next();
});

const doc = backend.connect().get('lists', 'shopping');
doc.fetch(() => doc.type ?? doc.create({ items: [], edits: 0 }, (error) => error && console.log(error.message)));
