// A worker that has nothing to do. With CRASH, it fails when it continues after a pause.
let last = Date.now();
setInterval(() => {
  if (process.env.CRASH && Date.now() - last > 300) throw new Error('the worker is broken');
  last = Date.now();
}, 20);
