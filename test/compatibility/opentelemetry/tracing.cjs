const { HttpInstrumentation } = require('@opentelemetry/instrumentation-http');
const { NodeSDK, tracing } = require('@opentelemetry/sdk-node');

const exporter = {
  export(spans, done) {
    for (const span of spans) console.log(`span ${span.kind} ${span.spanContext().traceId}`);
    done({ code: 0 });
  },
  shutdown: async () => {},
};

new NodeSDK({
  spanProcessors: [new tracing.SimpleSpanProcessor(exporter)],
  metricReaders: [],
  logRecordProcessors: [],
  instrumentations: [new HttpInstrumentation()],
}).start();
