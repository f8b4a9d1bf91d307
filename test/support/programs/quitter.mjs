// A server that gives up soon after its start, with a reason and with advice.
import './greeter.mjs';

setTimeout(() => {
  console.error('the journal has a gap\nhint: restore a backup');
  process.exit(3);
}, 400);
