const { credentials, makeGenericClientConstructor } = require('@grpc/grpc-js');
const service = require('./service.cjs');

const Prices = makeGenericClientConstructor(service, 'Prices');
const client = new Prices('feed:50051', credentials.createInsecure(), {
  'grpc.keepalive_time_ms': 4000,
  'grpc.keepalive_timeout_ms': 2000,
  'grpc.max_reconnect_backoff_ms': 2000,
});

function watch() {
  // Counts ticks instead of reading the clock, so that a stall of this process is not blamed on the call.
  let silentSeconds;
  const watchdog = setInterval(() => {
    if (silentSeconds !== undefined && ++silentSeconds === 10)
      orrery.publish({ wrong: 'a silent stream outlasted its keepalive of 6 s by 4 s' });
  }, 1000);
  const call = client.watch();
  const poll = setInterval(() => call.write({ product: 'tea' }), 1000);
  call.on('data', ({ price }) => {
    silentSeconds = 0;
    orrery.operation({ f: 'receive' }, () => price);
  });
  call.on('error', (error) => console.log(error.message));
  call.on('status', () => {
    clearInterval(watchdog);
    clearInterval(poll);
    setTimeout(watch, 1000);
  });
}

watch();
