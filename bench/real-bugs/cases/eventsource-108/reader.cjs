const EventSource = require('eventsource');

const source = new EventSource('http://feed/weather');
source.addEventListener('message', ({ data }) => {
  if (data.includes('\uFFFD')) orrery.publish({ wrong: `corrupted text: ${data}` });
});
source.addEventListener('error', () => console.log('reconnecting'));
