const Queue = require('bull');

const log = (error) => console.log(error.message);
const queue = new Queue('invoices', 6379, 'store').on('error', log);

setInterval(() => queue.add({}).catch(log), 1000);
