const backend = require('./backend.cjs');

const doc = backend.connect().get('lists', 'shopping');
doc.fetch(() => doc.type ?? doc.create({ items: [] }, (error) => error && console.log(error.message)));
